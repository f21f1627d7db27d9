import assert from 'node:assert/strict';
import type { RaftdbClient } from '../../packages/client/src/index.js';
import { projectFolder } from '../../test/support/cluster/build.js';
import { builtClient } from './built-client.js';
import { command } from './command.js';
import { atLeast, median } from './figures.js';
import { withRaftdb } from './systems/raftdb.js';

const ways = {
  increment: (client: RaftdbClient, key: string) => client.increment(key),
  update: (client: RaftdbClient, key: string) => client.update<number>(key, (count = 0) => count + 1),
};

type Way = keyof typeof ways;

const RATE_RATIO_MIN = 5;

/** Separate clients add to one key, each one call at a time, by `increment` and by `update` in turns. */
export const counters = command({ clients: 16, rounds: 5, seconds: 3 }, (flags) =>
  withRaftdb({}, async (cluster) => {
    const [Client, endpoints] = [await builtClient(projectFolder), await cluster.urls()];
    const clients = Array.from({ length: flags.clients }, () => new Client({ endpoints }));
    const rates: Record<Way, number[]> = { increment: [], update: [] };
    try {
      // The first round is the warm-up.
      for (let round = 0; round <= flags.rounds; round += 1) {
        for (const way of ['increment', 'update'] as const) {
          rates[way].push(await measure(clients, { way, key: `${way}/${round}`, seconds: flags.seconds }));
        }
      }
    } finally {
      await Promise.all(clients.map((client) => client.close()));
    }
    const [increment, update] = [median(rates.increment.slice(1)), median(rates.update.slice(1))];
    return {
      tables: {
        [`${flags.clients} clients at one key`]: { increment: { perSecond: increment }, update: { perSecond: update } },
      },
      goals: [atLeast(RATE_RATIO_MIN, 'the rate of update', increment / update)],
    };
  }),
);

/** @returns The calls per second. @throws If one fails, or the counter differs from their number. */
async function measure(
  clients: readonly RaftdbClient[],
  { way, key, seconds }: { readonly way: Way; readonly key: string; readonly seconds: number },
): Promise<number> {
  const startMs = performance.now();
  let count = 0;
  const run = async (client: RaftdbClient): Promise<void> => {
    while (performance.now() < startMs + seconds * 1000) {
      await ways[way](client, key);
      count += 1;
    }
  };
  await Promise.all(clients.map(run));
  const rate = (1000 * count) / (performance.now() - startMs);
  assert.equal(await clients[0]?.get(key, { level: 'consistent' }), count);
  return rate;
}
