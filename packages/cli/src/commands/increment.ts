import { InvalidArgumentError } from 'commander';
import type { Command } from 'commander';
import type { IncrementOptions } from '../../../client/src/index.js';
import { withClient } from '../command.js';
import type { Context } from '../command.js';
import { incrementHelp } from '../help/keys.js';

export function addIncrementCommand(program: Command): void {
  program
    .command('increment <key>')
    .alias('incr')
    .description('add to the integer of a key, and print the sum; a missing key counts as 0')
    .option('--by <n>', 'what to add; it can be negative (default: 1)', integer)
    .option('--min <n>', 'refuse a sum below this', integer)
    .option('--max <n>', 'refuse a sum above this', integer)
    .option('--ttl <time>', 'time to live if the key is created, such as 30s')
    .option('--lease <id>', 'attach the key to this lease if it is created')
    .addHelpText('after', incrementHelp)
    .action(withClient<IncrementOptions>(increment));
}

async function increment({ client, output, options }: Context<IncrementOptions>, key = ''): Promise<void> {
  const { by, min, max, ttl, lease } = options;
  const incremented = await client.increment(key, { by, min, max, ttl, lease });
  await output.result(incremented, () => String(incremented.value));
}

function integer(text: string): number {
  const number = /^\s*[+-]?\d+\s*$/.test(text) ? Number(text) : NaN;
  if (!Number.isSafeInteger(number)) {
    throw new InvalidArgumentError(
      `Expected an integer from -${Number.MAX_SAFE_INTEGER} to ${Number.MAX_SAFE_INTEGER}.`,
    );
  }
  return number;
}
