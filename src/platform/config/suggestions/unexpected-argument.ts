import { parseAddress } from '../../../shared/lib/address.js';
import { settingTable } from '../table/settings.js';
import { quoteUnlessPlain } from '../values/messages.js';

/** The context of a positional argument on the command line. */
export interface ArgumentPosition {
  /** Whether it is the first argument, where other programs have their commands. */
  readonly isFirst: boolean;
  /** The directly preceding flag if it is a boolean flag; otherwise null. */
  readonly behind: string | null;
  /** Whether another data directory is given as well. */
  readonly isSpare: boolean;
}

/** Words that are taken for a mistaken command, never for a directory, at any position on the command line. */
const questions: readonly (readonly [words: string, advice: string])[] = [
  ['help', 'raftd --help lists the flags'],
  ['version', 'raftd --version prints the version'],
  ['status', 'GET /status shows the state of a node'],
  ['health', 'GET /readyz shows whether a node is ready'],
  ['restore', 'restore comes first: raftd restore FILE [flags] DATA_DIR'],
  ['recover', 'recover comes first: raftd recover --keep NAME=HOST:PORT [flags] DATA_DIR'],
];

/** Commands that other programs take as their first argument, each with the advice to print. */
const commands: typeof questions = [
  ['start run serve server agent init', 'a node starts without a command'],
  ['stop restart reload', 'a node stops on SIGTERM'],
  ['get put set del delete list ls', 'keys are read and written over HTTP'],
  ['join', '--join HOST:PORT names a member to join through'],
  ['leave remove', 'DELETE /cluster/members/NAME removes a member'],
  ['members', 'GET /cluster lists the members'],
  ['backup', 'GET /backup returns all keys'],
];

const dashes = '\u2010-\u2015\u2212\ufe58\ufe63\uff0d';

/**
 * Why a positional argument is unlikely to be the data directory, and what to write instead. Null if it is plausible.
 *
 * To use a directory with such a name, prefix it with `./`.
 */
export function unexpectedArgument(word: string, { isFirst, behind, isSpare }: ArgumentPosition): string | null {
  const lower = word.toLowerCase();
  if (new RegExp(`^[${dashes}]`).test(word)) {
    const name = word.replace(new RegExp(`^[-${dashes}]+`), '');
    return `it starts with a typographic dash: write --${quoteUnlessPlain(name)}`;
  }
  const isTruth = /^(?:true|false|yes|no|on|off)$/.test(lower) || (isSpare && /^[01yntf]$/.test(lower));
  if (behind !== null && isTruth) {
    return `${behind} takes true or false: write ${behind}=true or ${behind}=false`;
  }
  if (/^(?:true|false)$/.test(lower)) {
    return 'a value comes directly after its flag: write --learner=false, for example';
  }
  const known = isFirst ? [...questions, ...commands] : questions;
  return adviceForValue(word) ?? known.find(([words]) => words.split(' ').includes(lower))?.[1] ?? null;
}

/** Advice for an argument that looks like the value of a setting. Null for any other argument. */
function adviceForValue(word: string): string | null {
  const [name = '', ...value] = word.split('=');
  if (value.length > 0 && settingTable.some(({ flag }) => flag === `--${name}`)) {
    return `a flag starts with dashes: write --${name}=...`;
  }
  if (/^postgres(?:ql)?:/i.test(word)) {
    return 'the address of a Postgres server belongs in RAFTDB_POSTGRES_URL, with --storage postgres';
  }
  return parseAddress(word) === null
    ? null
    : 'it is an address: separate several addresses with commas, without spaces';
}
