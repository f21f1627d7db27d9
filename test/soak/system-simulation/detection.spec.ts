import assert from 'node:assert/strict';
import { afterAll, expect, test } from '@jest/globals';
import { defects } from '../../tools/system-simulation/defects/defects.js';
import { describeFailure } from '../../tools/system-simulation/report.js';
import { detect } from '../../tools/system-simulation/search/detect.js';
import { Worker } from '../../tools/system-simulation/search/worker.js';

/** Ends what hangs. Most defects take a few seconds. */
const timeoutMs = 1_800_000;

const worker = new Worker();

afterAll(() => {
  worker.close();
});

test.each(defects)(
  'the check $check detects that $bug',
  async (defect) => {
    const detection = await detect(worker, defect);
    assert(detection !== null, 'No seed detects the defect.');
    const control = await worker.run({ ...detection.run, defect: undefined });
    expect(describeFailure(control)).toBe('');
  },
  timeoutMs,
);
