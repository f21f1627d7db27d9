import type { Defect } from '../defects/defects.js';
import type { RunResult } from '../report.js';
import type { Worker } from './worker.js';

export const detectionSeedsMax = 60;

/**
 * Searches for a seed at which the check of a defect fails. No seed is stored, because each change of the product's timing would outdate it.
 *
 * @returns Null if there is none among the first {@link detectionSeedsMax}.
 */
export async function detect(worker: Worker, { name, check, workload, faults }: Defect): Promise<RunResult | null> {
  for (let seed = 1; seed <= detectionSeedsMax; seed += 1) {
    const result = await worker.run({ seed, defect: name, workload, faults, length: 'short' });
    if (result.violations.some((violation) => violation.check === check)) {
      return result;
    }
  }
  return null;
}
