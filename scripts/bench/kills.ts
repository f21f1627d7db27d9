import { RetryingWriters } from '../../test/support/cluster/retrying-writers.js';
import { command } from './command.js';
import { median } from './figures.js';
import { urlOf, withRaftdb } from './systems/raftdb.js';
import type { RaftdbCluster } from './systems/raftdb.js';

const WRITERS = 4;
/** Successes before each kill. */
const CALM_WRITES = 500;
/** Keys that are read back at a time. */
const READS_AT_ONCE = 50;

/**
 * How long no write succeeds after `kill -9` of the leader. Clients retry with an Idempotency-Key, so no write may fail or be
 * lost.
 */
export const kills = command({ kills: 20 }, (flags) =>
  withRaftdb({}, async (cluster) => {
    const pausesMs: number[] = [];
    const writers = new RetryingWriters(await cluster.urls(), WRITERS);
    while (pausesMs.length < flags.kills) {
      await writers.successes(CALM_WRITES);
      const leader = await cluster.leader();
      const fromMs = performance.now();
      leader.kill();
      await cluster.restart(leader.plan.id);
      await writers.successes(WRITERS);
      const pauseMs = writers.longestPauseMs({ fromMs, untilMs: performance.now() });
      pausesMs.push(pauseMs);
      console.log(`${leader.plan.id} killed: no write succeeded for ${Math.round(pauseMs)} ms`);
    }
    await verifyWrites(cluster, writers);
    const figures = { kills: pausesMs.length, medianMs: median(pausesMs), worstMs: Math.max(...pausesMs) };
    return { tables: { 'pauses of writes': { 'after kill -9 of the leader': figures } } };
  }),
);

/** Stops the writers. @throws Error when a write failed, an acknowledged one is missing, or the nodes differ. */
export async function verifyWrites(cluster: RaftdbCluster, writers: RetryingWriters): Promise<void> {
  await writers.stop();
  const { acknowledged, failed } = writers;
  const url = urlOf(await cluster.leader());
  let lost = 0;
  for (let from = 0; from < acknowledged.length; from += READS_AT_ONCE) {
    const answers = acknowledged.slice(from, from + READS_AT_ONCE).map(async (key) => {
      const answer = await fetch(`${url}/key/${key}`);
      return ((await answer.json()) as Record<string, unknown>)[key] === key;
    });
    lost += (await Promise.all(answers)).filter((isThere) => !isThere).length;
  }
  const states = new Set(await cluster.settledChecksums()).size;
  console.log(
    `${acknowledged.length} writes acknowledged, ${failed.length} failed, ${lost} lost; different states: ${states - 1}`,
  );
  if (failed.length + lost > 0 || states !== 1) {
    throw new Error(`writes failed or were lost, or the nodes differ; the first: ${JSON.stringify(failed[0])}`);
  }
}
