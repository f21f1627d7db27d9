import { commandOfParts } from './command.js';
import { fullStore } from './limits/full-store.js';
import { stepNames } from './limits/steps.js';

/** Whether nodes stay within their memory, and how long one client can delay the others. */
export const limits = commandOfParts(
  { memory: fullStore },
  {
    'memory-mib': 1024,
    'value-bytes': '100,10240,1000000',
    steps: stepNames.join(','),
    'slow-clients': 400,
    'no-cgroups': false,
    keys: 1_000_000,
    waiters: 2000,
    blocks: 3,
    seconds: 2,
  },
);
