import { describeFailure } from '../report.js';
import type { Run } from '../run.js';
import type { Worker } from './worker.js';

/** One run for each step of the procedure `run.stop`. @throws Error if the procedure fails even without a stop. */
export async function runsOfAllSteps(worker: Worker, run: Run): Promise<Run[]> {
  const result = await worker.run(run);
  if (result.stepCount === undefined || result.violations.length > 0) {
    throw new Error(describeFailure(result));
  }
  return Array.from({ length: result.stepCount }, (_, index) => ({ ...run, step: index + 1 }));
}
