import { afterAll, expect, test } from '@jest/globals';
import { defects } from '../../tools/system-simulation/defects/defects.js';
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
    expect(await detect(worker, defect)).not.toBeNull();
  },
  timeoutMs,
);
