import type { StateRestore } from '../ports/state-machine.port.js';
import type { PeerMessage, ScrubStep } from '../ports/member-messages.js';
import type { LogIndex, NodeId, SilentMember, SnapshotMetadata, Term } from '../../raft/index.js';

/**
 * Everything that can change consensus; the loop takes one at a time.
 *
 * - `tick`: time may have passed.
 * - `flush`: proposals or reads of callers wait.
 * - `message`: a message of a peer arrived.
 * - `connectionRefused`: a peer refused a new connection, and there is no other to it.
 * - `transferLeadership`: the leader, this node or another, is to transfer leadership.
 * - `removeSilent`: this node, if it leads, removes a member that it has no contact with.
 * - `watched`: clients began to follow the changes on this node, or the last one has left.
 * - `storage`: free storage fell below the reserve, or rose above it.
 * - `purge`: the storage is to be purged for the erases so far, which needs a snapshot.
 * - `scrub`: this node takes a step of its turn to scrub.
 * - `persisted`: the write that was started last is durable.
 * - `applied`: a slice of entries is in the state machine.
 * - `chunkRead`, `chunkStored`, `snapshotReceived`, `snapshotRejected`, `snapshotTaken`: snapshot work ended.
 * - `snapshotFailed`: there was no space for the snapshot of the own state.
 */
export type RaftInput =
  | ({ readonly type: 'removeSilent' } & SilentMember)
  | { readonly type: 'tick' }
  | { readonly type: 'flush' }
  | { readonly type: 'message'; readonly message: PeerMessage }
  | { readonly type: 'connectionRefused'; readonly peerId: NodeId }
  | { readonly type: 'transferLeadership'; readonly target: NodeId | null }
  | { readonly type: 'watched'; readonly isWatched: boolean }
  | { readonly type: 'storage'; readonly isFull: boolean }
  | { readonly type: 'purge' }
  | { readonly type: 'scrub'; readonly step: ScrubStep }
  | { readonly type: 'persisted' }
  | { readonly type: 'applied'; readonly index: LogIndex }
  | {
      readonly type: 'chunkRead';
      readonly to: NodeId;
      readonly index: LogIndex;
      readonly chunk: number;
      readonly data: Uint8Array | null;
    }
  | { readonly type: 'chunkStored'; readonly index: LogIndex; readonly term: Term; readonly chunk: number }
  | { readonly type: 'snapshotReceived'; readonly metadata: SnapshotMetadata; readonly restore: StateRestore }
  | { readonly type: 'snapshotRejected' }
  | { readonly type: 'snapshotTaken'; readonly metadata: SnapshotMetadata }
  | { readonly type: 'snapshotFailed' };
