import { afterAll, expect } from '@jest/globals';
import { describeFailure } from '../report.js';
import type { Run } from '../run.js';
import { Worker } from './worker.js';

/** For a test with many runs or a long one. It only ends what hangs: a busy machine takes five times as long as an idle one. */
export const searchTimeoutMs = 3_600_000;

/** A worker that is closed after the last test of the calling spec. */
export function workerOfSpec(): Worker {
  const worker = new Worker();
  afterAll(() => {
    worker.close();
  });
  return worker;
}

/** Each run must stop its node in the given step, and pass. */
export async function expectCleanStops(worker: Worker, runs: readonly Run[]): Promise<void> {
  expect(runs).not.toEqual([]);
  for (const run of runs) {
    const result = await worker.run(run);
    expect(describeFailure(result)).toBe('');
    expect(result.stepCount).toBe(run.step);
  }
}
