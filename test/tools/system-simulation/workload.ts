/**
 * What the programs of a run do.
 *
 * - `single`: writes, locks, watches and jobs, with `batching: false`.
 * - `mixed`: the same tasks, and bursts of concurrent calls.
 * - `bursts`: only writes, locks and bursts, sometimes under a rate limit.
 * - `services`: writes, locks, the registry, a `LiveConfig`, updates of expiring keys, and series of writes to one key.
 */
export type Workload = 'single' | 'mixed' | 'bursts' | 'services';

/** Lower seeds send single requests, so a change of batching does not cost them the rare defects that they detect. */
export const firstBatchingSeed = 1000;

export function workloadOf(seed: number): Workload {
  if (seed < firstBatchingSeed) {
    return 'single';
  }
  if (seed % 4 === 3) {
    return 'services';
  }
  return seed % 4 === 0 ? 'mixed' : 'bursts';
}
