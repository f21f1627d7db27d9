export type { StandardSchema } from '../schemas/standard-schema.js';
export { scheduled } from './call.js';
export type {
  LiveConfigOptions,
  LiveDocumentOptions,
  Schema,
  StoredConfigOptions,
  StoredDocumentOptions,
} from './config/config-options.js';
export type { KeyChange, KeyChangeOptions } from './coordination.js';
export { Job, LeaderOnly, OnKeyChange, WithLock } from './decorators.js';
export type { LockName } from './decorators.js';
export { heldLock } from './held-lock.js';
export { LiveConfig } from './config/live-config.js';
export type { WithLockOptions } from './locked-calls.js';
export { RaftdbHealth } from './raftdb-health.js';
export type { HealthOptions, HealthResult } from './raftdb-health.js';
export { RaftdbModule } from './raftdb.module.js';
export type { RaftdbModuleOptions } from './raftdb.module.js';
export { serviceInstance } from './service-instance.js';
export type { ListenAddress, ServiceInstanceOptions } from './service-instance.js';
export { storedConfig } from './config/stored-config.js';
export { RaftdbThrottlerStorage } from './throttler-storage.js';
export { attachClient } from './wrap-method.js';
