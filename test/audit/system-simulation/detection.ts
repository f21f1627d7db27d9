import assert from 'node:assert/strict';
import { expect } from '@jest/globals';
import type { Defect } from '../../tools/system-simulation/defects/defects.js';
import { describeFailure } from '../../tools/system-simulation/report.js';
import { detect } from '../../tools/system-simulation/search/detect.js';
import type { Worker } from '../../tools/system-simulation/search/worker.js';

/** Some run must violate the defect's check, and the same run must pass without the defect. */
export async function expectDetection(worker: Worker, defect: Defect): Promise<void> {
  const detection = await detect(worker, defect);
  assert(detection !== null, 'No seed detects the defect.');
  const control = await worker.run({ ...detection.run, defect: undefined });
  expect(describeFailure(control)).toBe('');
}
