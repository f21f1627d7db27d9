/** Everything that the rest of the state machine may import from the keyspace. */
export type { CurrentView } from './current-view.js';
export { inBatches, keysPerStep } from './deferred-changes.js';
export type { FolderResult } from './folder-listing.js';
export type { FrozenKeyspace, KeyspaceLoader } from './keyspace-records.js';
export { Keyspace } from './keyspace.js';
export { directDeletionsMax } from './mutation.js';
export type { Mutation, Prefetched } from './mutation.js';
export type { PastView } from './past-view.js';
export type { FollowedChange } from './history-reader.js';
export type { Horizon, KeyScope } from './horizon.js';
export type { PendingView } from './pending-view.js';
export { keyCost, recordCost, writesExtra, writtenCost } from './records/key-cost.js';
export { isForGood, RecordReader, shiftExpiries } from './records/key-record.js';
export type { LockHolder } from './records/lock-holders.js';
export type { FrozenKeys } from './records/versioned-map.js';
export type { StagedKeys } from './staged-keys.js';
export type { UsageRun, UsageScope } from './usage-page.js';
