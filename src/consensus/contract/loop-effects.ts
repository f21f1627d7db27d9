import type { LogWrite } from '../ports/log-store.port.js';
import type { Divergence, PeerMessage } from '../ports/member-messages.js';
import type { SnapshotPieces } from '../ports/state-machine.port.js';
import type { LogIndex, NodeId, SnapshotMetadata, SnapshotTask, StatusChange } from '../../raft/index.js';

/** A snapshot that is about to be taken: its position in the log, and the state at that position. */
export interface SnapshotPlan {
  readonly position: Omit<SnapshotMetadata, 'chunkCount' | 'byteCount'>;
  /** Produced while it is read; contains the state at `position`, also where entries are applied meanwhile. */
  readonly pieces: SnapshotPieces;
  /** Whether writes are about to wait for this snapshot, so that pausing for them gains nothing. */
  readonly isUrgent?: () => boolean;
  /** The snapshot takes at most about this many bytes. */
  readonly bytesMax?: number;
}

/**
 * The effects of the loop outside of consensus.
 *
 * No method blocks, throws or submits an input before it returns; the end of longer work comes back as a `RaftInput`.
 */
export interface LoopEffects {
  /** Ends with `persisted`. Called again only after that. */
  writeLog(write: LogWrite): void;

  /** May drop the message. */
  send(message: PeerMessage): void;

  /** Frees entries of the stored log up to `index`. */
  compactLog(index: LogIndex): void;

  /** Done in order. Ends with `chunkRead`, `chunkStored`, `snapshotReceived` or `snapshotRejected`. */
  runSnapshotTask(task: SnapshotTask): void;

  /** Ends with `snapshotTaken` or `snapshotFailed`; one at a time. */
  takeSnapshot(plan: SnapshotPlan): void;

  /**
   * Runs and measures `work`, which applies entries until `mustPause` and returns their number.
   *
   * @returns Whether applying has used up its time, so that other work comes first.
   */
  timeApply(work: (mustPause: () => boolean) => number): boolean;

  /** Submits `applied` in a later turn of the event loop, so that other work has its turn. */
  applyMoreSoon(index: LogIndex): void;

  /** The state of this node has changed by entries or a snapshot. */
  recordApplied(): void;

  /** Role, term, leader or configuration changed. */
  recordStatus(change: StatusChange): void;

  /** The states of members differ: an operator must know. */
  raiseAlarm(divergence: Divergence): void;

  /** The states of these members match the others again, or the members were removed or replaced. */
  endAlarm(members: readonly NodeId[]): void;
}
