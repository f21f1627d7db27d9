import type { RetryingWriters } from '../../test/support/cluster/retrying-writers.js';
import { urlOf } from './systems/raftdb.js';
import type { RaftdbCluster } from './systems/raftdb.js';

/** Keys that are read back at a time. */
const READS_AT_ONCE = 50;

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
