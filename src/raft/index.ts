/** The front door of the core: what the shell may use. */
export * from './state/types.js';
export type { SnapshotMetadata } from './state/snapshot-metadata.js';
export * from './state/messages.js';
export { proposalOrigin } from './state/core-config.js';
export type { CoreConfig } from './state/core-config.js';
export type { CoreWrite, ProposalOutcome, ReadOutcome, Ready, SnapshotTask, StatusChange } from './state/ready.js';
export { RaftCore } from './raft-core.js';
export type { DurableState } from './state/raft-state.js';
export { Configuration, decodeConfiguration, encodeConfiguration } from './state/configuration.js';
export type { Member } from './state/configuration.js';
export type { SilentMember } from './membership/change-membership.js';
export { unknownInstance } from './state/conf-change.js';
export type { JoinRequest, MembershipChange } from './state/conf-change.js';
export { RaftLog } from './state/raft-log.js';
export {
  decodeEntries,
  encodeEntries,
  entryBytes,
  entryFormatVersion,
  writeEntriesBlock,
} from './state/entry-codec.js';
export { logLimits } from './replication/log-capacity.js';
export { durableIndexOf } from './replication/commit.js';
