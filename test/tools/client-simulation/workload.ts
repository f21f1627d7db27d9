/**
 * What the programs of a run do.
 *
 * - `single`: all their tasks, with `batching: false`.
 * - `mixed`: all their tasks, and bursts of concurrent calls.
 * - `bursts`: only writes, locks and bursts, sometimes under a rate limit.
 */
export type Workload = 'single' | 'mixed' | 'bursts';

/** Lower seeds send single requests, so a change of batching does not cost them the rare defects that they detect. */
export const firstBatchingSeed = 1000;

export function workloadOf(seed: number): Workload {
  if (seed < firstBatchingSeed) {
    return 'single';
  }
  return seed % 4 === 0 ? 'mixed' : 'bursts';
}
