import type { LogIndex, SnapshotMetadata } from '../../raft/index.js';

/** A snapshot that is being written; a crash before {@link SnapshotStore.commit} leaves nothing of it. */
export type SnapshotDraft = 'local' | 'received';

/**
 * Progress of the verification of a snapshot against its checksums.
 *
 * - `begin`: the verification of the snapshot at `index` begins. An earlier verification that did not end is void.
 * - `chunk`: the next chunk matches its checksum. The listener owns its memory.
 * - `end`: all chunks match.
 */
export type VerificationStep =
  | { readonly kind: 'begin'; readonly index: LogIndex }
  | { readonly kind: 'chunk'; readonly data: Uint8Array }
  | { readonly kind: 'end' };

/** Resolves when the next step may follow. */
export type VerificationListener = (step: VerificationStep) => Promise<void>;

export const ignoreVerification: VerificationListener = () => Promise.resolve();

/**
 * Keeps the snapshots of one node: at most one draft of either kind, and the two newest complete ones.
 *
 * Opened and closed together with the log store. Calls take effect in the order in which they were made.
 */
export abstract class SnapshotStore {
  /**
   * Receives the chunks of a snapshot while the store verifies them, when the log store opens or in {@link latest}. So
   * they need not be read again. A store may leave these calls out.
   */
  onVerification: VerificationListener = ignoreVerification;

  /** Metadata of the newest complete snapshot, or null. Verifies its chunks against their checksums. */
  abstract latest(): Promise<SnapshotMetadata | null>;

  /** Starts a draft and discards an unfinished one of the same kind. */
  abstract begin(draft: SnapshotDraft): Promise<void>;

  /** Adds chunk number `chunk`, counting from 0 without gaps. Keeps no view of `data`. Not durable before {@link commit}. */
  abstract write(draft: SnapshotDraft, chunk: number, data: Uint8Array): Promise<void>;

  /** Makes the draft the newest snapshot and drops the third newest. Durable when the promise resolves. */
  abstract commit(draft: SnapshotDraft, metadata: SnapshotMetadata): Promise<void>;

  /** Drops an unfinished draft. */
  abstract discard(draft: SnapshotDraft): Promise<void>;

  /** Drops the second newest snapshot, if the newest is known to be intact. Resolves when the space of all dropped ones is free. */
  abstract dropPrevious(): Promise<void>;

  /**
   * One chunk of the complete snapshot at `index`; null if it does not exist.
   *
   * @throws StorageError if the chunk does not match its checksum.
   */
  abstract read(index: LogIndex, chunk: number): Promise<Uint8Array | null>;
}
