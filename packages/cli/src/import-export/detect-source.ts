import { backupMagic } from '../../../../src/backup-format/backup-file.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';
import { isObject } from '../input.js';
import type { ImportFile } from './import-file.js';
import { jsonMembers } from './json-members.js';

export type Source = 'raftdb' | 'etcd' | 'consul';

export const etcdMembers: readonly unknown[] = ['header', 'kvs', 'more', 'count'];

const fromEtcd = 'Export the keys with `etcdctl get --prefix "" -w json`.';
const fromConsul = 'Export the keys with `consul kv export`.';
const fromRaftdb = 'Export the keys with `raftctl export`.';

const binaryDumps: readonly { readonly offset: number; readonly magic: readonly number[]; readonly is: string }[] = [
  { offset: 0, magic: backupMagic, is: 'a raftdb backup. Load it with `raftctl restore`, which replaces all keys.' },
  // The magic of bbolt follows the header of the first page.
  { offset: 16, magic: [0xed, 0xda, 0x0c, 0xed], is: `an etcd snapshot. Restore it into etcd. ${fromEtcd}` },
  {
    offset: 0,
    magic: [0x1f, 0x8b],
    is: `compressed with gzip. Decompress an export first. If it is a Consul snapshot, restore it into Consul. ${fromConsul}`,
  },
];

/** A kind of JSON object that could be mistaken for a raftdb export, with its members as keys. */
interface ObjectDump {
  /** The required members, each with a pattern for its JSON source. */
  readonly always: Readonly<Record<string, RegExp>>;
  /** The optional members. An object with any other member does not match. */
  readonly sometimes: readonly string[];
  readonly is: string;
}

const anything = /^/;
const number = /^\d+$/;
const string = /^"/;

const objectDumps: readonly ObjectDump[] = [
  {
    always: { items: /^\[\s*\]|"modRevision"/, next: anything, revision: number },
    sometimes: ['prefixes'],
    is: `a page of a raftdb listing. ${fromRaftdb}`,
  },
  {
    always: { changes: /^\[\s*\]|"revision"/, next: anything, revision: number },
    sometimes: [],
    is: `the history of a raftdb key. ${fromRaftdb}`,
  },
  {
    always: { key: string, createRevision: number, modRevision: number },
    sometimes: ['value', 'encoding', 'version', 'lease', 'remainingMs'],
    is: `one raftdb key with its metadata. ${fromRaftdb}`,
  },
  { always: { then: /"op"/ }, sometimes: ['if', 'else'], is: 'a transaction. Run it with `raftctl txn`.' },
  {
    always: { action: string, node: /"(dir|modifiedIndex)"/ },
    sometimes: ['prevNode'],
    is: 'a response of the etcd v2 API. Convert it to one JSON object of keys and values.',
  },
  {
    always: { header: /"revision"/, responses: anything },
    sometimes: ['succeeded'],
    is: `the result of an etcd transaction. ${fromEtcd}`,
  },
  { always: { header: /"cluster_id"/, members: /"peerURLs"/ }, sometimes: [], is: `an etcd member list. ${fromEtcd}` },
  {
    always: { Header: /"revision"/, Events: anything },
    sometimes: ['CompactRevision', 'Canceled', 'Created'],
    is: `the output of an etcd watch. ${fromEtcd}`,
  },
  {
    always: { Key: string, ModifyIndex: number },
    sometimes: ['Value', 'Flags', 'CreateIndex', 'LockIndex', 'Session', 'Namespace', 'Partition'],
    is: `one Consul entry. ${fromConsul}`,
  },
  { always: { Results: /"KV"/ }, sometimes: ['Errors'], is: `the result of a Consul transaction. ${fromConsul}` },
];

/**
 * Tells the files of `raftctl export`, `etcdctl get -w json` and `consul kv export` apart, usually by their first members.
 *
 * @throws CommandFailure for a dump of another known kind.
 */
export async function detectSource(file: ImportFile): Promise<Source> {
  const other = (await binaryDumpIn(file)) ?? (await objectDumpIn(file));
  if (other !== undefined) {
    throw new CommandFailure(`${file.name} is ${other}`, exitCodes.wrongUse);
  }
  let hasHeader = false;
  for await (const { name, text } of jsonMembers(file, 'kvs')) {
    if (!etcdMembers.includes(name)) {
      return name === null ? 'consul' : 'raftdb';
    }
    if (name === 'header') {
      hasHeader = hasMember(text, 'cluster_id');
    } else if (name === 'kvs' && (hasHeader || hasMember(text, 'mod_revision'))) {
      return 'etcd';
    }
  }
  // The export of an empty etcd has no `kvs`.
  return hasHeader ? 'etcd' : 'raftdb';
}

async function binaryDumpIn(file: ImportFile): Promise<string | undefined> {
  for await (const start of file.chunks()) {
    return binaryDumps.find(({ offset, magic }) => magic.every((byte, index) => start[offset + index] === byte))?.is;
  }
  return undefined;
}

async function objectDumpIn(file: ImportFile): Promise<string | undefined> {
  let candidates = objectDumps;
  const texts = new Map<string | null, string>();
  for await (const { name, text } of jsonMembers(file, 'kvs')) {
    candidates = candidates.filter(({ always, sometimes }) =>
      [...Object.keys(always), ...sometimes].some((member) => member === name),
    );
    if (candidates.length === 0) {
      return undefined;
    }
    texts.set(name, text);
  }
  const fits = ([name, pattern]: [string, RegExp]): boolean => texts.has(name) && pattern.test(texts.get(name) ?? '');
  return candidates.find(({ always }) => Object.entries(always).every(fits))?.is;
}

function hasMember(json: string, name: string): boolean {
  const value: unknown = JSON.parse(json);
  return isObject(value) && name in value;
}
