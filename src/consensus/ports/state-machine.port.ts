/** A committed command as the state machine sees it. */
export interface AppliedCommand {
  /** Index of its entry; grows from call to call. */
  readonly index: number;
  /** Time of the log in milliseconds (see `Entry.timeMs`). */
  readonly timeMs: number;
  readonly data: Uint8Array;
}

/** What a snapshot of the state has to hold. */
export interface StateSize {
  readonly records: number;
  /** Estimated size of the records in memory. */
  readonly bytes: number;
  /** Size of the history and the lasting versions, which a snapshot holds too. */
  readonly historyBytes: number;
}

/** A state at one moment. Whoever has finished with it calls `release`, so that replaced values can be freed. */
export interface SnapshotPieces extends Iterable<Uint8Array> {
  readonly release?: () => void;
}

/** Reads the chunks of a snapshot in order, then activates the whole state at once. */
export interface StateRestore {
  /** Estimated memory of the records so far, if it is known. */
  readonly loadedBytes?: number;
  /** @throws MalformedBytesError if the chunk cannot follow. The active state is unchanged. */
  add(chunk: Uint8Array): void;
  /** @throws MalformedBytesError if chunks are missing or a total is wrong. The active state is unchanged. */
  verify(): void;
  /** Verifies, then activates the state. */
  finish(): void;
}

/**
 * The replicated state: equal on every node that applied the same entries. Synchronous and deterministic.
 */
export abstract class StateMachine {
  /**
   * Applies one command. The result is the same on every node, whatever the bytes are.
   *
   * @returns The result for the caller that proposed the command.
   * @throws NewerFormatError if only a later version of the program knows the command: the node must stop.
   */
  abstract apply(command: AppliedCommand): unknown;

  /**
   * Like {@link apply}, but may return `Steps` instead of the result. Nothing has changed until the first step is taken, and no other
   * command may begin before the last.
   */
  begin(command: AppliedCommand): unknown {
    return this.apply(command);
  }

  /** The state as of this call, in pieces of at most 64 KiB. Each piece is created when it is taken. */
  abstract snapshot(): SnapshotPieces;

  /** Takes constant time. */
  abstract size(): StateSize;

  /** Starts to replace the whole state. */
  abstract startRestore(): StateRestore;

  /** Starts to verify a snapshot in as little memory as possible. */
  startVerification(): Omit<StateRestore, 'finish'> {
    return this.startRestore();
  }

  /** Drops the data to make room for a snapshot. Nothing is applied or read until that is installed. */
  unload(): void {
    this.reset();
  }

  /** Frees a little unused memory without changing the state. @returns Whether there may be more to do. */
  reclaim(): boolean {
    return false;
  }

  /** Returns to the state before the first command. */
  abstract reset(): void;

  /** Whether a command only frees space: it is accepted even when little storage is free. */
  abstract mayUseReserve(command: Uint8Array): boolean;

  /** Whether a command must not wait for others: it is accepted by an overloaded node too. */
  abstract isUrgent(command: Uint8Array): boolean;

  /** `purge`: the command can free much space at once. `revocation`: it withdraws a client's access. Both have room in a full log. */
  abstract remedyOf(command: Uint8Array): 'purge' | 'revocation' | null;

  /** The `writeCost` of a command that may wait for smaller ones; otherwise 0. It may differ between nodes. */
  abstract bulkCostOf(command: Uint8Array): number;

  /** A digest of the whole state, idempotency table included. Takes constant time. */
  abstract checksum(): string;

  /** Says which commands and formats every member can read. Never falls. */
  abstract get level(): number;

  /** The index of the latest erase, or 0. No entry up to it may stay in the storage, nor any snapshot before it. */
  abstract get erasedIndex(): number;

  /** Grows with each write that changes the keys. Never falls. */
  abstract revision(): number;
}
