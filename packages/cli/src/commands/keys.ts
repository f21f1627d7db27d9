import { Option } from 'commander';
import type { Command } from 'commander';
import type { Folder, Item, PutOptions } from '../../../client/src/index.js';
import { withClient } from '../command.js';
import { exactJson } from '../../../client/src/exact-json.js';
import { CommandFailure, exitCodes, partialFailure } from '../exit-codes.js';
import { checkedJson, levelOption, readText, wholeNumber } from '../input.js';
import { label } from '../output/escape.js';
import { printList, writeAll } from '../output/listing.js';
import { shortened, textOf } from '../output/output.js';

interface ReadFlags {
  readonly level?: 'stale' | 'default' | 'consistent';
  readonly revision?: number;
}

interface GetFlags extends ReadFlags {
  readonly prefix?: boolean;
  readonly raw?: boolean;
  readonly keysOnly?: boolean;
}

interface ListFlags extends ReadFlags {
  readonly long?: boolean;
  readonly delimiter?: string;
  /** Set for `get --prefix`, which never shortens a value. */
  readonly isWhole?: boolean;
}

interface WriteFlags {
  /** Set for `kv put`. */
  readonly atFile?: boolean;
  readonly json?: boolean;
  readonly ttl?: string;
  readonly lease?: string;
  readonly ifMissing?: boolean;
  readonly ifRevision?: number;
}

interface DeleteFlags {
  readonly prefix?: boolean;
}

export function addKeyCommands(program: Command): void {
  addReading(
    program
      .command('get <key>')
      .description('print the value of a key, or of all keys with a prefix')
      .option('--prefix', 'treat the key as a prefix')
      .option('--keys-only', 'list the keys with this prefix, like ls')
      .addOption(new Option('--raw', 'print the JSON text exactly as stored').conflicts(['prefix', 'keysOnly'])),
  ).action(withClient<GetFlags>(get));

  program
    .command('put <key> [value]')
    .alias('set')
    .description('set a key to a string; reads standard input if the value is - or omitted')
    .option('--json', 'store the value as JSON, not as a string')
    .option('--ttl <time>', 'time to live, such as 30s')
    .option('--lease <id>', 'attach the key to this lease')
    .option('--if-missing', 'only if the key does not exist')
    .option('--if-revision <n>', 'only if the key still has this revision', wholeNumber)
    .addOption(new Option('--at-file', 'read a value of the form @FILE from that file').hideHelp())
    .action(withClient<WriteFlags>(put));

  program
    .command('del <key...>')
    .aliases(['delete', 'rm'])
    .description('delete keys, or all keys with a prefix')
    .option('--prefix', 'treat each key as a prefix')
    .action(withClient<DeleteFlags>(deleteKeys));

  addReading(
    program
      .command('ls [prefix]')
      .alias('list')
      .description('list keys')
      .option('-l, --long', 'also show revisions and values, which a terminal gets shortened')
      .option('-d, --delimiter <text>', 'list one level: group keys into folders by this separator, such as /')
      .addOption(new Option('--prefix', 'accepted for symmetry with get').hideHelp()),
  ).action(withClient<ListFlags>(list));

  program
    .command('history <key>')
    .description('show the latest changes of a key, newest first')
    .action(
      withClient(async ({ client, output }, key = '') => {
        await printList(output, client.history(key), {
          head: ['REVISION', 'CHANGE', 'TIME', 'TOKEN', 'VALUE'],
          rowOf: ({ revision, type, time, token, value }) => [revision, type, time, token, textIn(value)],
        });
      }),
    );
}

function addReading(command: Command): Command {
  return command.option('--revision <n>', 'read at this revision', wholeNumber).addOption(levelOption());
}

const get: Parameters<typeof withClient<GetFlags>>[0] = async (context, key = '') => {
  const { client, output, options } = context;
  const { level, revision, prefix = false, keysOnly = false } = options;
  if (prefix || keysOnly) {
    await list({ ...context, options: { ...options, long: !keysOnly, isWhole: true } }, key);
    return;
  }
  const item = await client.getItem(key, { level, revision });
  if (item === undefined) {
    throw new CommandFailure(`There is no key ${JSON.stringify(key)}.`, exitCodes.notFound);
  }
  await output.result(item, () => (options.raw === true ? exactJson.stringify(item.value) : textOf(item.value)));
};

const put: Parameters<typeof withClient<WriteFlags>>[0] = async ({ client, output, options }, key = '', given) => {
  const { json = false, ttl, lease, ifMissing, ifRevision } = options;
  const text = await valueText(given ?? '-', options);
  const value = json ? checkedJson(text, 'The value') : text;
  const conditions: PutOptions = { ttl, lease, ifMissing, ifRevision };
  const written = await client.put(key, value, conditions);
  await output.result(written, () => `revision ${written.revision}`);
};

async function valueText(given: string, { atFile }: WriteFlags): Promise<string> {
  if (given === '-') {
    // The line end that editors and `echo` add belongs to the input, not to the value.
    return (await readText('-')).replace(/\r?\n$/, '');
  }
  return atFile === true && given.startsWith('@') ? readText(given.slice(1)) : given;
}

/** Each operand is a write of its own. */
const deleteKeys: Parameters<typeof withClient<DeleteFlags>>[0] = async ({ client, output, options }, ...operands) => {
  const matched: string[] = [];
  let deleted = 0;
  for (const key of operands as string[]) {
    try {
      const result = await (options.prefix === true ? client.deletePrefix(key) : client.delete(key));
      deleted += result.deleted;
      if (result.deleted > 0) {
        matched.push(JSON.stringify(key));
      }
    } catch (error) {
      const applied = `${options.prefix === true ? 'the keys under ' : ''}${matched.join(', ')}`;
      throw deleted === 0 ? error : partialFailure(`Deleted ${applied}, then stopped at ${JSON.stringify(key)}`, error);
    }
  }
  await output.result({ deleted }, () => `${deleted} deleted`);
  if (deleted === 0) {
    throw new CommandFailure('No key matched.', exitCodes.notFound);
  }
};

const list: Parameters<typeof withClient<ListFlags>>[0] = async (context, prefix = '') => {
  const { client, output, options } = context;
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
