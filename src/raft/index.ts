/** The front door of the core: what the shell may use. */
export * from './facts/types.js';
export type { SnapshotMetadata } from './facts/snapshot-metadata.js';
export * from './facts/messages.js';
export { proposalOrigin } from './facts/core-config.js';
export type { CoreConfig } from './facts/core-config.js';
export type { CoreWrite, ProposalOutcome, ReadOutcome, Ready, SnapshotTask, StatusChange } from './facts/ready.js';
export { RaftCore } from './raft-core.js';
export type { DurableState } from './facts/raft-state.js';
export { Configuration, decodeConfiguration, encodeConfiguration } from './facts/configuration.js';
export type { Member } from './facts/configuration.js';
export type { SilentMember } from './membership/change-membership.js';
export { unknownInstance } from './facts/conf-change.js';
export type { JoinRequest, MembershipChange } from './facts/conf-change.js';
export { RaftLog } from './facts/raft-log.js';
export {
  decodeEntries,
  encodeEntries,
  entryBytes,
  entryFormatVersion,
  writeEntriesBlock,
} from './facts/entry-codec.js';
export { logLimits } from './replication/log-room.js';
