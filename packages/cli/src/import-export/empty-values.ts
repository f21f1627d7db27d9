import { exactJson } from '../../../client/src/exact-json.js';
import type { Context } from '../command.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';
import type { Entry, Skipped } from './entry.js';

const concurrentReadsMax = 64;

/**
 * Keeps an etcd export without values from overwriting stored values. Such an export either was made with `--keys-only`
 * or contains keys that are really empty.
 *
 * @throws CommandFailure if one of the keys has a non-empty value in the cluster.
 */
export async function guardStoredValues(
  { client, output }: Context<unknown>,
  entries: AsyncIterable<Entry | Skipped> | Iterable<Entry>,
): Promise<void> {
  const keys: string[] = [];
  const check = async (): Promise<void> => {
    const items = await Promise.all(keys.splice(0).map((key) => client.getItem(key, { level: 'consistent' })));
    const filled = items.find((item) => item !== undefined && exactJson.stringify(item.value) !== '""');
    if (filled !== undefined) {
      throw new CommandFailure(
        `The etcd export has no values, and would empty ${JSON.stringify(filled.key)}. Export again without --keys-only, or add --partial to import empty values.`,
        exitCodes.wrongUse,
      );
    }
  };
  for await (const entry of entries) {
    if (!('why' in entry) && keys.push(entry.key) === concurrentReadsMax) {
      await check();
    }
  }
  await check();
  output.note('Warning: all values of the etcd export are empty. If they should not be, export without --keys-only.');
}
