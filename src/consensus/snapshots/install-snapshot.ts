import { MalformedBytesError } from '../../shared/lib/bytes.js';
import type { VerificationStep } from '../ports/snapshot-store.port.js';
import type { StateMachine, StateRestore } from '../ports/state-machine.port.js';
import type { LogIndex, SnapshotMetadata } from '../../raft/index.js';

/** What was restored so far of the snapshot at `index`. */
interface Restored {
  readonly index: LogIndex;
  readonly restore: StateRestore;
  chunkCount: number;
  isVerified: boolean;
}

/**
 * Restores a snapshot from its chunks while the store verifies them, so that they are read once. The state is unchanged until
 * all of it is verified and {@link finish} is called.
 *
 * Reports no error: the caller reads what could not be restored this way again, and refuses it.
 */
export class RestoreAhead {
  private restored: Restored | null = null;

  constructor(private readonly stateMachine: StateMachine) {}

  record(step: VerificationStep): void {
    switch (step.kind) {
      case 'begin':
        this.restored = {
          index: step.index,
          restore: this.stateMachine.startRestore(),
          chunkCount: 0,
          isVerified: false,
        };
        return;
      case 'chunk':
        this.add(step.data);
        return;
      case 'end':
        if (this.restored !== null) {
          this.restored.isVerified = true;
        }
    }
  }

  /** Installs the snapshot. @returns False where it was not restored completely; the state is unchanged then. */
  finish(metadata: SnapshotMetadata): boolean {
    const { restored } = this;
    this.restored = null;
    const isThis =
      restored?.isVerified === true &&
      restored.index === metadata.lastIncludedIndex &&
      restored.chunkCount === metadata.chunkCount;
    return (
      isThis &&
      succeeds(() => {
        restored.restore.finish();
      })
    );
  }

  private add(chunk: Uint8Array): void {
    const { restored } = this;
    if (restored === null) {
      return;
    }
    restored.chunkCount += 1;
    if (
      !succeeds(() => {
        restored.restore.add(chunk);
      })
    ) {
      this.restored = null;
    }
  }
}

/** Whether the bytes were well-formed. */
function succeeds(read: () => void): boolean {
  try {
    read();
    return true;
  } catch (error) {
    if (error instanceof MalformedBytesError) {
      return false;
    }
    throw error;
  }
}
