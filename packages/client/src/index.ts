export { RaftdbClient } from './client.js';
export type { Backup, BackupOptions, ClientOptions, RestoreOptions } from './client.js';
export type { FolderOptions, HistoryOptions, ListOptions, ReadOptions } from './reader.js';
export type { Folder } from './folders.js';
export { CopyError } from './copying/copy-error.js';
export type { CopyFailure } from './copying/copy-error.js';
export { copyKeys } from './copying/copy-keys.js';
export type { Copied } from './copying/copy-keys.js';
export { copyLimits } from './copying/copy-request.js';
export type { CopyRequest } from './copying/copy-request.js';
export { exactJson, rawJson } from './exact-json.js';
export type { RawJson } from './exact-json.js';
export { hasCode, RaftdbError } from './errors.js';
export type { ErrorCode } from './errors.js';
export { listJobs, triggerJob } from './jobs/job-list.js';
export type { ListJobsOptions } from './jobs/job-list.js';
export type { RecordedRun, RunStatus } from './jobs/job-record.js';
export type { JobStatus } from './jobs/job-status.js';
export type { JobOptions, JobRun, JobWork, ScheduleOptions } from './jobs/schedule-options.js';
export type { BackgroundKind, BackgroundState, BackgroundStatus } from './lifetime/background-loop.js';
export type { LockOptions } from './locking/acquire.js';
export type { Election, ElectionOptions } from './locking/election.js';
export { HeldLease } from './locking/held-lease.js';
export { HeldLock } from './locking/lock.js';
export type { LockWork } from './locking/lock.js';
export type { SemaphoreOptions } from './locking/semaphore.js';
export type { JsonFormat } from './json-format.js';
export { Discovery } from './registry/discovery.js';
export type { DiscoverOptions, Instance } from './registry/discovery.js';
export { Registration } from './registry/registration.js';
export type { RegisterOptions } from './registry/registration.js';
export type { AttemptReport, CallOptions, Method } from './requests/call.js';
export type { TokenProvider } from './requests/attempts/token-source.js';
export type { RetryOptions } from './requests/raw-call.js';
export type { PublishableSchema } from './schemas/conversion.js';
export type { PublishDocumentOptions } from './schemas/schema-publisher.js';
export type { PublishOptions, SchemaCondition, SchemaOptions } from './schemas/schema-requests.js';
export type {
  Comparison,
  Operation,
  OperationResult,
  Transaction,
  TransactionAnswer,
  TransactionCondition,
} from './transactions.js';
export { FetchTransport } from './transport/fetch-transport.js';
export type { HttpAnswer, HttpRequest, TlsOptions, Transport } from './transport/transport.js';
export type { Updated, UpdateOptions, Updater } from './updating/updates.js';
export { CachedKeys } from './watching/cached-keys.js';
export type { CacheOptions } from './watching/cached-keys.js';
export type { WatchEvent, WatchOptions } from './watching/watch.js';
export { Writer } from './writer.js';
export type { Condition, DeleteOptions, IncrementOptions, Lifetime, PrefixOptions, PutOptions } from './writer.js';
export type {
  Change,
  Deleted,
  Erased,
  FolderPage,
  History,
  Holder,
  Incremented,
  Item,
  LeaseDetails,
  LeasePage,
  LeaseStatus,
  ListedLease,
  LockPage,
  LockStatus,
  Page,
  PastChange,
  Restored,
  Written,
} from '../../../src/shared/protocol/answers.js';
export type { ProblemCode } from '../../../src/shared/protocol/problems.js';
export type {
  Cluster,
  ClusterWarnings,
  Leader,
  MemberState,
  NodeStatus,
  QuotaUsage,
  Recovery,
} from '../../../src/shared/protocol/cluster.js';
export type {
  AttachedSchema,
  JsonSchema,
  SchemaDeletion,
  SchemaReport,
  SchemaScope,
  SchemaViolation,
} from '../../../src/shared/protocol/schemas.js';
export type {
  AuthStatus,
  CreatedToken,
  SignInProvider,
  TokenBinding,
  TokenInfo,
  TokenList,
  TokenRule,
} from '../../../src/shared/protocol/tokens.js';
