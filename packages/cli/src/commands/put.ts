import { fstatSync } from 'node:fs';
import { Option } from 'commander';
import type { Command } from 'commander';
import type { SchemaViolation } from '../../../../src/shared/protocol/schemas.js';
import { valueBytesMax } from '../../../../src/shared/rules/limits.js';
import { hasCode } from '../../../client/src/index.js';
import type { PutOptions } from '../../../client/src/index.js';
import { withClient } from '../command.js';
import type { Context } from '../command.js';
import { CommandFailure, exitCodes, failureOf } from '../exit-codes.js';
import { putHelp } from '../help/keys.js';
import { checkedJson, decodeText, readInput, wholeNumber } from '../input.js';
import { withoutPath } from '../redaction.js';

interface PutFlags {
  readonly file?: string;
  /** Set for `kv put`. */
  readonly atFile?: boolean;
  readonly json?: boolean;
  readonly ttl?: string;
  readonly lease?: string;
  readonly keepTtl?: boolean;
  readonly ifMissing?: boolean;
  readonly ifRevision?: number;
}

/** The highest `value-bytes-max` that a node accepts. Below it, the node applies its own limit. */
const valueLimit = { mebibytesMax: valueBytesMax / 2 ** 20, remedy: 'Split it over several keys.' };

/** Violations that another type of value would not resolve. */
const stringRules: ReadonlySet<string> = new Set([
  'pattern',
  'minLength',
  'maxLength',
  'additionalProperties',
  'limit',
]);

export function addPutCommand(program: Command): void {
  program
    .command('put <key> [value]')
    .alias('set')
    .description('set a key to a string or a file; reads standard input if the value is - or omitted')
    .option('--file <file>', 'store this file byte for byte; - is standard input')
    .option('--json', 'store the value as JSON, not as a string')
    .option('--ttl <time>', 'time to live, such as 30s')
    .option('--lease <id>', 'attach the key to this lease')
    .option('--keep-ttl', 'an existing key keeps its expiry or lease')
    .option('--if-missing', 'only if the key does not exist')
    .option('--if-revision <n>', 'only if the key still has this revision', wholeNumber)
    .addOption(new Option('--at-file', 'read a value of the form @FILE from that file').hideHelp())
    .addHelpText('after', putHelp)
    .action(withClient<PutFlags>(put));
}

async function put(context: Context<PutFlags>, key = '', argument?: string): Promise<void> {
  const { client, output, options } = context;
  const { json = false, ttl, lease, keepTtl, ifMissing, ifRevision } = options;
  const conditions: PutOptions = { ttl, lease, keepTtl, ifMissing, ifRevision };
  const given = await givenValue(context, argument);
  const value = json ? jsonIn(given) : given;
  const writing =
    value instanceof Uint8Array ? client.putRaw(key, value, conditions) : client.put(key, value, conditions);
  const written = await (json ? writing : writing.catch(suggestJson));
  await output.result(written, () => `revision ${written.revision}`);
}

/** `put flags/percent 10` sends a string, which is the usual way to violate a schema. */
export function suggestJson(error: unknown): never {
  if (!hasCode(error, 'SCHEMA_VIOLATION') || stringRules.has((error.details.violation as SchemaViolation).rule)) {
    throw error;
  }
  const { message, exitCode } = failureOf(error);
  throw new CommandFailure(
    `${message}\nTo store a number, boolean, array or object instead of a string, add --json.`,
    exitCode,
  );
}

/** @returns The argument itself, or the contents of the input that it names. */
export async function givenValue({ options, output }: Context<PutFlags>, argument?: string): Promise<string | Buffer> {
  if (options.file !== undefined) {
    if (argument !== undefined) {
      throw new CommandFailure('Pass either a value or --file, not both.', exitCodes.wrongUse);
    }
    return readInput(options.file, valueLimit);
  }
  if (argument === undefined || argument === '-') {
    return standardInputValue({ options, output });
  }
  if (options.atFile === true && argument.startsWith('@')) {
    return readInput(argument.slice(1), valueLimit).catch(explainAtFile);
  }
  if (argument.includes('\ufffd')) {
    throw new CommandFailure(
      'The value contains U+FFFD, which replaces invalid UTF-8 in an argument. Pipe the value, and pass - in its place.',
      exitCodes.wrongUse,
    );
  }
  return argument;
}

async function standardInputValue({ options, output }: Pick<Context<PutFlags>, 'options' | 'output'>): Promise<Buffer> {
  const input = await readInput('-', valueLimit);
  const line = singleLineOf(input);
  if (line === null || !isRedirectedFile()) {
    return line ?? input;
  }
  if (options.json !== true && !line.equals(input)) {
    output.note(
      'Note: the file is stored with its line ending and byte order mark, if any. To store only its line, pipe it.',
    );
  }
  return input;
}

/** Some shells pass `<<< blue` in a deleted temporary file, and others in a pipe. Both must store the same. */
function isRedirectedFile(): boolean {
  const stats = fstatSync(0);
  return stats.isFile() && stats.nlink > 0;
}

/** The line in UTF-8, without what `echo` adds: a line ending, and in PowerShell a byte order mark or UTF-16. Null for any other input. */
function singleLineOf(input: Buffer): Buffer | null {
  try {
    const line = /^([^\n]*?)(?:\r?\n)?$/.exec(decodeText(input, 'The input'))?.[1];
    return line === undefined ? null : Buffer.from(line);
  } catch {
    return null;
  }
}

/** The argument may be a password that begins with `@`. */
function explainAtFile(error: unknown): never {
  const remedy = 'To store a value that begins with @, use `raftctl put` without `kv`.';
  throw error instanceof CommandFailure
    ? error
    : new CommandFailure(`The file after @ cannot be read: ${withoutPath(error)}. ${remedy}`);
}

function jsonIn(given: string | Buffer): unknown {
  return checkedJson(typeof given === 'string' ? given : decodeText(given, 'The value'), 'The value');
}
