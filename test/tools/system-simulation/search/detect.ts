import type { Defect } from '../defects/defects.js';
import type { RunResult } from '../report.js';
import type { Run } from '../run.js';
import { runsOfAllSteps } from './steps.js';
import type { Worker } from './worker.js';

export const detectionSeedsMax = 60;

/**
 * Searches for a seed at which the check of a defect fails. No seed is stored, because each change of the product's timing would outdate it.
 *
 * @returns Null if there is none among the first {@link detectionSeedsMax}.
 */
export async function detect(
  worker: Worker,
  { name, check, workload, faults, stop }: Defect,
): Promise<RunResult | null> {
  const runs =
    stop === undefined
      ? Array.from({ length: detectionSeedsMax }, (_, index): Run => ({
          seed: index + 1,
          workload,
          faults,
          length: 'short',
        }))
      : await runsOfAllSteps(worker, { seed: 1, stop });
  for (const run of runs) {
    const result = await worker.run({ ...run, defect: name });
    if (result.violations.some((violation) => violation.check === check)) {
      return result;
    }
  }
  return null;
}
