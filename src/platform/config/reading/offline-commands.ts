import { isDialable, parseAddress } from '../../../shared/lib/address.js';
import { isNodeId } from '../../../shared/rules/node-id.js';
import { revisionBump, revisionBumpMax } from '../../../shared/rules/revision-bump.js';
import { SettingsError, quote } from '../values/messages.js';
import { parsePath } from '../values/path-value.js';

/** A backup that becomes the data of the first node of a new cluster. */
export interface RestoreRequest {
  readonly file: string;
  /** The revision of the new data is this much above that of the backup. At least 1. */
  readonly bump: number;
  /** Whether the backup of a cluster that required tokens needs no root token. */
  readonly allowsOpen: boolean;
}

/** A member of a cluster after `raftd recover`. */
export interface KeptMember {
  readonly id: string;
  /** `host:port` at which clients and other members reach it. */
  readonly httpAddr: string;
}

/** The members after `raftd recover`. The data are those of the first one, which is the only voter. */
export interface RecoverRequest {
  readonly keep: readonly [KeptMember, ...KeptMember[]];
  /** The revision rises by this, above all that the lost members may have shown. At least 1. */
  readonly bump: number;
}

export interface RecoverCommand extends RecoverRequest {
  /** Whether the other members are not asked first. */
  readonly isForced: boolean;
}

/** Certificates to begin with. */
export interface CertificatesRequest {
  /** Names or IP addresses by which others reach the nodes. */
  readonly hosts: readonly string[];
  readonly folder: string;
}

/** What a command asks for, and the arguments that are left: those of every start. */
interface Command<Request> {
  readonly request: Request;
  readonly args: readonly string[];
}

/**
 * Reads `restore FILE [flags] DATA_DIR`.
 *
 * @returns Null if the arguments are not those of this command.
 * @throws SettingsError if the file is missing or the number is wrong.
 */
export function readRestore([command, file, ...flags]: readonly string[]): Command<RestoreRequest> | null {
  if (command !== 'restore') {
    return null;
  }
  if (file === undefined || file.startsWith('-')) {
    throw new SettingsError('restore takes the file of a backup first: raftd restore FILE --id NAME DATA_DIR');
  }
  const { isGiven: allowsOpen, rest: others } = takeSwitch(flags, 'allow-open');
  const { bump, rest } = takeBump(others);
  return { request: { file, bump, allowsOpen }, args: rest };
}

/**
 * Reads `certs --hosts a,b,c DIR`.
 *
 * @returns Null if the arguments are not those of this command.
 * @throws SettingsError if the hosts or the folder are missing or wrong.
 */
export function readCertificates([command, ...flags]: readonly string[]): CertificatesRequest | null {
  if (command !== 'certs') {
    return null;
  }
  const { text, rest } = takeFlag(flags, 'hosts');
  const hosts = text?.split(',').map((host) => host.trim().toLowerCase()) ?? [];
  const [folder, ...more] = rest;
  const path = folder === undefined || folder.startsWith('-') ? undefined : parsePath(folder);
  if (path === undefined || more.length > 0 || hosts.length === 0) {
    throw new SettingsError('certs takes the names of the nodes and a folder: raftd certs --hosts host-01,host-02 DIR');
  }
  const wrong = hosts.find((host) => !isHost(host));
  if (wrong !== undefined) {
    throw new SettingsError(
      `--hosts takes host names and IP addresses without ports, separated by commas, not ${quote(wrong)}`,
    );
  }
  return { hosts: [...new Set(hosts)], folder: path };
}

function isHost(text: string): boolean {
  return parseAddress(text.includes(':') ? `[${text}]:1` : `${text}:1`) !== null;
}

function takeBump(flags: readonly string[]): { readonly bump: number; readonly rest: readonly string[] } {
  const { text, rest } = takeFlag(flags, 'bump-revision');
  const bump = text === null ? revisionBump : /^\d{1,16}$/.test(text) ? Number(text) : NaN;
  if (!(bump >= 1 && bump <= revisionBumpMax)) {
    throw new SettingsError(`--bump-revision takes a whole number from 1 to ${revisionBumpMax}`);
  }
  return { bump, rest };
}

/**
 * Reads `recover --keep NAME=HOST:PORT,... [flags] DATA_DIR`. The arguments that are left name the first member.
 *
 * @returns Null if the arguments are not those of this command.
 * @throws SettingsError if the members are missing, or one of them is named twice.
 */
export function readRecover([command, ...flags]: readonly string[]): Command<RecoverCommand> | null {
  if (command !== 'recover') {
    return null;
  }
  const { isGiven: isForced, rest: unforced } = takeSwitch(flags, 'force');
  const { bump, rest: others } = takeBump(unforced);
  const { text, rest } = takeFlag(others, 'keep');
  const [first, ...more] = text?.split(',').map(readMember) ?? [];
  if (first === undefined) {
    throw new SettingsError('recover needs the remaining members: raftd recover --keep NAME=HOST:PORT DATA_DIR');
  }
  const keep = [first, ...more] as const;
  if (
    [keep.map(({ id }) => id), keep.map(({ httpAddr }) => httpAddr)].some((each) => new Set(each).size < each.length)
  ) {
    throw new SettingsError('--keep names a member or an address twice');
  }
  const { text: id } = takeFlag(rest, 'id');
  if (id !== null && id !== first.id) {
    throw new SettingsError(`--keep names ${first.id} first: the data must belong to that node, not to ${id}`);
  }
  return {
    request: { keep, bump, isForced },
    args: id === null ? ['-id', first.id, ...rest] : rest,
  };
}

function readMember(text: string): KeptMember {
  const [id = '', httpAddr = '', ...more] = text.trim().split('=');
  if (!isNodeId(id) || !isDialable(httpAddr) || more.length > 0) {
    throw new SettingsError('--keep takes NAME=HOST:PORT, several separated by commas, an IPv6 address in brackets');
  }
  return { id, httpAddr };
}

/** Takes a flag without a value, with one dash or two, out of the arguments. */
function takeSwitch(
  args: readonly string[],
  name: string,
): { readonly isGiven: boolean; readonly rest: readonly string[] } {
  const rest = args.filter((arg) => arg !== `-${name}` && arg !== `--${name}`);
  return { isGiven: rest.length < args.length, rest };
}

/**
 * Takes `-name value` or `-name=value`, with one dash or two, out of the arguments.
 *
 * @returns Text null if the flag is missing, and empty if nothing follows it.
 */
export function takeFlag(
  args: readonly string[],
  name: string,
): { readonly text: string | null; rest: readonly string[] } {
  const place = args.findIndex((arg) => new RegExp(`^--?${name}(?:=|$)`).test(arg));
  if (place === -1) {
    return { text: null, rest: args };
  }
  const [arg = '', next = ''] = args.slice(place);
  const isInline = arg.includes('=');
  return {
    text: isInline ? arg.slice(arg.indexOf('=') + 1) : next,
    rest: args.toSpliced(place, isInline ? 1 : 2),
  };
}
