import { bulkLogs, largeLogs } from './bulk-logs.js';
import { directedLogs } from './directed-logs.js';
import { longSeededLogs, seededLogs } from './seeded-logs.js';

export const fastLogs = [...seededLogs, ...directedLogs, ...bulkLogs];
export const slowLogs = [...longSeededLogs, ...largeLogs];

/** Maps the name of each log to its `Recorded` digests. */
export const recordedFile = new URL('recorded.json', import.meta.url);
