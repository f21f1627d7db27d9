import type { Command } from 'commander';
import { rawJson } from '../../../client/src/exact-json.js';
import { runAsDaemon, withClient } from '../command.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';
import { transactionHelp, watchHelp } from '../help/keys.js';
import { decodeText, isObject, nameOf, parsedJson, readInput, wholeNumber } from '../input.js';
import { jsonLine, textOf } from '../output/values.js';
import { inLine, label } from '../output/escape.js';
import { refuseOpenPrefix } from './delete.js';
import type { Transaction, WatchEvent } from '../../../client/src/index.js';

interface WatchFlags {
  readonly prefix?: boolean;
  readonly since?: number;
  readonly initial?: boolean;
  readonly lock?: boolean;
}

/** The highest `body-bytes-max` that a node accepts. */
const transactionLimit = { mebibytesMax: 256, remedy: 'Split the transaction.' };

export function addWatchCommands(program: Command): void {
  program
    .command('watch [key]')
    .description('watch a key, or all keys, until Ctrl-C')
    .option('--prefix', 'treat the key as a prefix')
    .option('--since <revision>', 'start after this revision instead of now', wholeNumber)
    .option('--initial', 'show the current keys first')
    .option('--lock', 'watch the holder of the lock with this name')
    .addHelpText('after', watchHelp)
    .action(withClient<WatchFlags>(watch));

  program
    .command('txn [file]')
    .description('run a JSON transaction from a file or standard input: {"if": [...], "then": [...], "else": [...]}')
    .option('--literal', 'accept a deletePrefix of a prefix such as shop, which includes shop-admin/')
    .addHelpText('after', transactionHelp)
    .action(
      withClient<{ readonly literal?: boolean }>(async ({ client, output, options }, file = '-') => {
        const text = decodeText(await readInput(file, transactionLimit), nameOf(file));
        const parsed = parsedJson(text, 'The transaction');
        if (!isObject(parsed)) {
          throw new CommandFailure(
            'The transaction must be an object with "if", "then" or "else".',
            exitCodes.wrongUse,
          );
        }
        for (const prefix of deletedPrefixesOf(parsed)) {
          refuseOpenPrefix(prefix, options);
        }
        const answer = await client.txn(rawJson(text.trim()) as Transaction);
        const lines = (answer.results ?? []).map(jsonLine);
        await output.result(answer, () =>
          [answer.succeeded ? 'all conditions held' : 'a condition failed', ...lines].join('\n'),
        );
        process.exitCode = answer.succeeded ? exitCodes.done : exitCodes.refused;
      }),
    );
}

/** Those of all branches, also of nested transactions. Other mistakes are left to the node. */
function deletedPrefixesOf(part: unknown): string[] {
  if (!isObject(part)) {
    return [];
  }
  return part.op === 'deletePrefix' && typeof part.prefix === 'string'
    ? [part.prefix]
    : [part.then, part.else].flat().flatMap(deletedPrefixesOf);
}

const watch: Parameters<typeof withClient<WatchFlags>>[0] = async (context, key) => {
  const { client, output, options } = context;
  const { prefix, since, initial, lock } = options;
  runAsDaemon();
  // A watch waits for nodes that do not answer. At first that is a mistake.
  await client.ready();
  if (lock === true) {
    for await (const holder of client.followHolder(key ?? '')) {
      await output.result({ holder }, () =>
        holder === null ? 'nobody holds it' : `${label(textOf(holder.value))} holds it, fence ${holder.fence}`,
      );
    }
    return;
  }
  const what = prefix === true ? { prefixes: key } : { keys: key };
  for await (const event of client.watch({ ...what, since, initial })) {
    await output.result(event, () => linesOf(event).map(inLine).join('\n'));
  }
};

function linesOf(event: WatchEvent): readonly string[] {
  switch (event.type) {
    case 'change':
      return event.changes.map((change) =>
        change.type === 'put' ? `put ${change.key} ${textOf(change.value)}` : `${change.reason} ${change.key}`,
      );
    case 'present':
      return event.items.map(({ key, value }) => `is ${key} ${textOf(value)}`);
    case 'gone':
      return ['Some changes are no longer in the history. Continuing with later ones.'];
    case 'progress':
      return [];
  }
}
