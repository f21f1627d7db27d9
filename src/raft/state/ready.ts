import type { Configuration } from './configuration.js';
import type { Message, ProposalRefusal } from './messages.js';
import type { SnapshotMetadata } from './snapshot-metadata.js';
import type { Entry, HardState, LogIndex, NodeId, Role, RoleReason, Term } from './types.js';

/**
 * The work that the driver must do after an input, in this order:
 *
 * 1. `write` goes to the log store, after all earlier writes. Once it is durable, the driver sends its `messagesAfter`
 *    and passes its sequence number to `RaftCore.persisted`.
 * 2. `messages` are sent immediately. They include a leader's AppendEntries: it writes to its own disk in parallel with
 *    its followers (Ongaro 2014 §10.2.1).
 * 3. `committed` is applied in order, and its last index is passed to `RaftCore.applied`. Until then no further
 *    committed entries are delivered.
 * 4. `proposals` and `reads` are reported to callers on this node.
 * 5. `snapshotTasks` run in order; each reports its completion as a separate input.
 */
export interface Ready {
  readonly write: CoreWrite | null;
  readonly messages: readonly Message[];
  readonly committed: readonly Entry[];
  readonly proposals: readonly ProposalOutcome[];
  readonly reads: readonly ReadOutcome[];
  readonly snapshotTasks: readonly SnapshotTask[];
  /** Set when term, role, leader or configuration changed since the last Ready. */
  readonly change: StatusChange | null;
}

/** One write to the log store. It holds only `messagesAfter` if those merely have to wait for earlier writes. */
export interface CoreWrite {
  /** Counts the writes from 1. */
  readonly sequence: number;
  readonly reset: { readonly index: LogIndex; readonly term: Term } | null;
  readonly entries: readonly Entry[];
  readonly hardState: HardState | null;
  readonly messagesAfter: readonly Message[];
}

/**
 * What happened to a proposal of this node.
 *
 * - `accepted`: appended at (index, term); a change of leader can still remove it.
 * - `forwarded`: on its way to the leader of `term`, which appends it in that term or never.
 * - `refused`: certainly not appended, now or later.
 */
export type ProposalOutcome =
  | { readonly kind: 'accepted'; readonly sequence: number; readonly index: LogIndex; readonly term: Term }
  | { readonly kind: 'forwarded'; readonly sequence: number; readonly term: Term }
  | { readonly kind: 'refused'; readonly sequence: number; readonly reason: ProposalRefusal };

/** `readIndex` null: the leader was lost before it confirmed; the read may be retried. */
export interface ReadOutcome {
  readonly ids: readonly number[];
  readonly readIndex: LogIndex | null;
}

/**
 * - `readChunk`: read a chunk of a local snapshot for a follower; ends with `RaftCore.chunkRead`.
 * - `storeChunk`: add a received chunk to the draft, chunk 0 starting a new one; ends with `RaftCore.chunkStored`.
 * - `install`: make the draft durable and restore the state from it; ends with `RaftCore.snapshotInstalled`.
 */
export type SnapshotTask =
  | { readonly kind: 'readChunk'; readonly to: NodeId; readonly index: LogIndex; readonly chunk: number }
  | {
      readonly kind: 'storeChunk';
      readonly metadata: SnapshotMetadata;
      readonly chunk: number;
      readonly data: Uint8Array;
    }
  | { readonly kind: 'install'; readonly metadata: SnapshotMetadata };

export interface StatusChange {
  readonly role: Role;
  readonly reason: RoleReason;
  readonly term: Term;
  readonly leaderId: NodeId | null;
  readonly configuration: Configuration;
}
