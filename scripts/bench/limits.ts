import { commandOfParts } from './command.js';
import { bulkShapeNames } from './limits/bulk-requests.js';
import { bulk } from './limits/bulk.js';
import { fullStore } from './limits/full-store.js';
import { stalls } from './limits/stalls.js';
import { stepNames } from './limits/steps.js';
import { waiters } from './limits/waiters.js';

/** Whether nodes stay within their memory, and how long one client can delay the others. */
export const limits = commandOfParts(
  { memory: fullStore, bulk, stalls, waiters },
  {
    'memory-mib': 1024,
    'value-bytes': '100,10240,1000000',
    steps: stepNames.join(','),
    'slow-clients': 400,
    'no-cgroups': false,
    shapes: bulkShapeNames.join(','),
    connections: 16,
    keys: 1_000_000,
    waiters: 2000,
    scales: '1,10',
    blocks: 3,
    seconds: 2,
  },
);
