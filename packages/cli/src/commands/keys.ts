import { writeFile } from 'node:fs/promises';
import { Option } from 'commander';
import type { Command } from 'commander';
import type { Folder, Item } from '../../../client/src/index.js';
import { withClient } from '../command.js';
import type { Context } from '../command.js';
import { exactJson } from '../../../client/src/exact-json.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';
import { getHelp, historyHelp, listHelp } from '../help/keys.js';
import { levelOption, wholeNumber } from '../input.js';
import { label } from '../output/escape.js';
import { printList, writeAll } from '../output/listing.js';
import { counted, shortened, write } from '../output/output.js';
import { textOf } from '../output/values.js';
import { listDeleted } from '../recovery/deleted-keys.js';
import { addDeleteCommand } from './delete.js';
import { addEraseCommand } from './erase.js';
import { addIncrementCommand } from './increment.js';
import { addPutCommand } from './put.js';

interface ReadFlags {
  readonly level?: 'stale' | 'default' | 'consistent';
  readonly revision?: number;
}

interface GetFlags extends ReadFlags {
  readonly prefix?: boolean;
  readonly raw?: boolean;
  readonly file?: string;
  readonly keysOnly?: boolean;
}

interface ListFlags extends ReadFlags {
  readonly long?: boolean;
  readonly deleted?: boolean;
  readonly delimiter?: string;
  /** Set for `get --prefix`, which never shortens a value. */
  readonly isWhole?: boolean;
}

export function addKeyCommands(program: Command): void {
  addReading(
    program
      .command('get <key>')
      .description('print the value of a key, or of all keys with a prefix')
      .addHelpText('after', getHelp)
      .option('--prefix', 'treat the key as a prefix')
      .option('--keys-only', 'list the keys with this prefix, like ls')
      .addOption(new Option('--raw', 'print the JSON text exactly as stored').conflicts(['prefix', 'keysOnly']))
      .addOption(
        new Option('--file <file>', 'save the value byte for byte; - is standard output').conflicts([
          'prefix',
          'keysOnly',
          'raw',
        ]),
      ),
  ).action(withClient<GetFlags>(get));

  addPutCommand(program);
  addIncrementCommand(program);
  addDeleteCommand(program);
  addEraseCommand(program);

  addReading(
    program
      .command('ls [prefix]')
      .alias('list')
      .description('list keys')
      .addHelpText('after', listHelp)
      .option('-l, --long', 'also show revisions and values, which a terminal gets shortened')
      .option('-d, --delimiter <text>', 'list one level: group keys into folders by this separator, such as /')
      .addOption(
        new Option(
          '--deleted',
          'list deleted permanent keys, with the revision, time and token of the deletion',
        ).conflicts(['revision', 'delimiter']),
      )
      .addOption(new Option('--prefix', 'accepted for symmetry with get').hideHelp()),
  ).action(withClient<ListFlags>(list));

  program
    .command('history <key>')
    .description('show the latest changes of a key, newest first')
    .option('--diff', 'show which fields each write changed, instead of whole values')
    .addHelpText('after', historyHelp)
    .action(withClient(history));
}

async function history(context: Context<{ readonly diff?: boolean }>, key = ''): Promise<void> {
  if (context.options.diff === true) {
    const { printChanges } = await import('../config/versions.js');
    await printChanges(context, key);
    return;
  }
  await printList(context.output, context.client.history(key), {
    head: ['REVISION', 'CHANGE', 'TIME', 'TOKEN', 'VALUE'],
    rowOf: ({ revision, type, time, token, value }) => [revision, type, time, token, textIn(value)],
  });
}

function addReading(command: Command): Command {
  return command.option('--revision <n>', 'read at this revision', wholeNumber).addOption(levelOption());
}

const get: Parameters<typeof withClient<GetFlags>>[0] = async (context, key = '') => {
  const { client, output, options } = context;
  const { level, revision, file, prefix = false, keysOnly = false } = options;
  if (prefix || keysOnly) {
    await list({ ...context, options: { ...options, long: !keysOnly, isWhole: true } }, key);
    return;
  }
  // A terminal gets no raw bytes, so there `--file -` prints what `get` does.
  if (file !== undefined && !(file === '-' && process.stdout.isTTY)) {
    const contents = found(key, await client.getRaw(key, { level, revision }));
    await (file === '-' ? write(contents) : writeFile(file, contents, { mode: 0o600 }));
    return;
  }
  const item = found(key, await client.getItem(key, { level, revision }));
  await (output.isJson ? output.result(item, () => '') : printValue(item.value, context));
};

export function found<Result>(key: string, result: Result | undefined): Result {
  if (result === undefined) {
    throw new CommandFailure(`There is no key ${JSON.stringify(key)}.`, exitCodes.notFound);
  }
  return result;
}

async function printValue(value: unknown, { options, output }: Context<GetFlags>): Promise<void> {
  if (!(value instanceof Uint8Array)) {
    const text = options.raw === true ? exactJson.stringify(value) : textOf(value);
    await write(text === '' || text.endsWith('\n') ? text : `${text}\n`);
  } else if (process.stdout.isTTY) {
    await write(`${textOf(value)}\n`);
    output.note(`The value is binary (${counted(value.length, 'byte')}). Save it with --file FILE.`);
  } else {
    await write(value);
  }
}

const list: Parameters<typeof withClient<ListFlags>>[0] = async (context, prefix = '') => {
  const { client, output, options } = context;
  if (options.deleted === true) {
    await listDeleted(context, prefix);
    return;
  }
  const { level, revision, long = false, delimiter = '' } = options;
  const keysOnly = !long && !output.isJson;
  const read = { level, revision, keysOnly };
  const items: AsyncIterable<Item | Folder> =
    delimiter === '' ? client.list(prefix, read) : client.children(prefix, { ...read, delimiter });
  if (keysOnly) {
    await writeAll(keyLines(items));
    return;
  }
  const cellOf = (value: unknown): string => (options.isWhole === true ? textIn(value) : shortened(textIn(value)));
  await printList(output, items, {
    head: ['KEY', 'REVISION', 'VERSION', 'VALUE'],
    rowOf: (entry) =>
      'key' in entry
        ? [entry.key, entry.modRevision, entry.version, cellOf(entry.value)]
        : [entry.prefix, null, null, null],
  });
};

async function* keyLines(entries: AsyncIterable<Item | Folder>): AsyncGenerator<string, void> {
  for await (const entry of entries) {
    yield `${label('key' in entry ? entry.key : entry.prefix)}\n`;
  }
}

function textIn(value: unknown): string {
  return value === undefined ? '-' : textOf(value);
}
