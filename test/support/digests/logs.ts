import { bulkLogs, largeLogs } from './bulk-logs.js';
import { directedLogs } from './directed-logs.js';
import { batchLogs } from './level-6/batch-logs.js';
import { bindingLogs } from './level-6/binding-logs.js';
import { bytesLogs } from './level-6/bytes-logs.js';
import { schemaLogs } from './level-6/schema-logs.js';
import { upgradeLogs } from './level-6/upgrade-logs.js';
import { widePutLogs } from './level-6/wide-put-logs.js';
import { idempotencyLogs } from './level-7/idempotency-logs.js';
import { lifetimeLogs } from './level-7/lifetime-logs.js';
import { versionLogs } from './level-7/version-logs.js';
import { expiryLogs } from './level-8/expiry-logs.js';
import { renewalLogs } from './level-8/renewal-logs.js';
import { level8UpgradeLogs } from './level-8/upgrade-logs.js';
import { eraseLogs } from './level-9/erase-logs.js';
import { incrementLogs } from './level-9/increment-logs.js';
import { readLogs } from './level-9/read-logs.js';
import { strictRenewalLogs } from './level-9/renewal-logs.js';
import { longSeededLogs, seededLogs } from './seeded-logs.js';

const level6Logs = [...bytesLogs, ...batchLogs, ...schemaLogs, ...bindingLogs, ...upgradeLogs, ...widePutLogs];
const level7Logs = [...lifetimeLogs, ...versionLogs, ...idempotencyLogs];
const level8Logs = [...expiryLogs, ...renewalLogs, ...level8UpgradeLogs];
const level9Logs = [...incrementLogs, ...eraseLogs, ...strictRenewalLogs, ...readLogs];

export const fastLogs = [
  ...seededLogs,
  ...directedLogs,
  ...bulkLogs,
  ...level6Logs,
  ...level7Logs,
  ...level8Logs,
  ...level9Logs,
];
export const slowLogs = [...longSeededLogs, ...largeLogs];

/** Maps the name of each log to its `Recorded` digests. */
export const recordedFile = new URL('recorded.json', import.meta.url);
