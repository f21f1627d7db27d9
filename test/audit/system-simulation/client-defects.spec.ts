import { test } from '@jest/globals';
import { clientDefects } from '../../tools/system-simulation/defects/client.js';
import { searchTimeoutMs, workerOfSpec } from '../../tools/system-simulation/search/in-jest.js';
import { expectDetection } from './detection.js';

const worker = workerOfSpec();

test.each(clientDefects)(
  'the check $check detects that $bug',
  (defect) => expectDetection(worker, defect),
  searchTimeoutMs,
);
