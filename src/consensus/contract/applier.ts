import { Steps } from '../../shared/lib/steps.js';
import type { StateMachine, StateRestore } from '../ports/state-machine.port.js';
import type { Entry, LogIndex, SnapshotMetadata, Term } from '../../raft/index.js';
import { decodeConfiguration, entryBytes } from '../../raft/index.js';
import type { PendingProposals } from '../callers/pending-proposals.js';
import type { PendingReads } from '../callers/pending-reads.js';

/** A request for the checksum of the state at one index. */
interface Capture {
  readonly index: LogIndex;
  readonly take: (checksum: string | null) => void;
}

/** A term whose first entry is applied, and the revision of the state then. */
export interface TermStart {
  readonly term: Term;
  readonly revision: number;
}

/** Identifies the state at one index. */
interface StateDigest {
  readonly revision: number;
  readonly checksum: string;
}

/** Applies committed entries to the state machine, in order, and answers the callers on this node that waited for them. */
export class Applier {
  private appliedIndex: LogIndex;
  private bytesSinceSnapshot = 0;
  /** The part of them that the snapshot in progress contains. */
  private bytesInSnapshot = 0;
  /** The entry after {@link lastApplied} if it is partly applied, and the state before it. */
  private unfinished: { readonly steps: Steps<unknown>; readonly before: StateDigest } | null = null;
  private capture: Capture | null = null;
  private term: TermStart = { term: 0, revision: 0 };

  constructor(
    private readonly stateMachine: StateMachine,
    private readonly waiting: { readonly proposals: PendingProposals; readonly reads: PendingReads },
    restoredIndex: LogIndex,
  ) {
    this.appliedIndex = restoredIndex;
  }

  /** Highest applied index. */
  get lastApplied(): LogIndex {
    return this.appliedIndex;
  }

  /** Whether the state machine may be ahead of {@link lastApplied}, by one entry. */
  get isWithinEntry(): boolean {
    return this.unfinished !== null;
  }

  /** Of the state at {@link lastApplied}. */
  get digest(): StateDigest {
    return (
      this.unfinished?.before ?? { revision: this.stateMachine.revision(), checksum: this.stateMachine.checksum() }
    );
  }

  /** The newest term of which this node has applied the first entry. */
  get termStart(): TermStart {
    return this.term;
  }

  /** Bytes of entries applied since the last snapshot. */
  get unsnapshottedBytes(): number {
    return this.bytesSinceSnapshot;
  }

  /**
   * Applies entries that follow each other and the last applied one.
   *
   * @param mustPause - Asked after each entry and each step of one; true leaves the rest to a later call.
   */
  apply(entries: readonly Entry[], mustPause?: () => boolean): void {
    this.waiting.proposals.recordCommitted(entries);
    for (const entry of entries) {
      // After an entry that took several turns, the reads that waited for it come first.
      const isResumed = this.isWithinEntry;
      if (!this.applyOne(entry, mustPause) || isResumed || mustPause?.() === true) {
        break;
      }
    }
    this.waiting.reads.recordApplied(this.appliedIndex, this.stateMachine.revision());
  }

  /** Installs a received snapshot. @throws MalformedBytesError when it is not valid; the state is unchanged then. */
  install(metadata: SnapshotMetadata, restore: StateRestore): void {
    restore.finish();
    this.unfinished = null;
    this.appliedIndex = metadata.lastIncludedIndex;
    this.bytesSinceSnapshot = 0;
    this.maybeCapture();
    this.waiting.proposals.recordSnapshot(metadata);
    this.waiting.reads.recordApplied(this.appliedIndex, this.stateMachine.revision());
  }

  /**
   * Takes the checksum of the state when exactly `index` is applied, at once where it is; null where more is applied
   * already, or a snapshot skips it. Replaces an earlier request.
   *
   * @param take - Called once, in the middle of applying.
   */
  captureAt(index: LogIndex, take: Capture['take']): void {
    this.capture = { index, take };
    this.maybeCapture();
  }

  /** A snapshot of the state is being taken: counts from 0 again. */
  recordSnapshotStarted(): void {
    this.bytesInSnapshot = this.bytesSinceSnapshot;
    this.bytesSinceSnapshot = 0;
  }

  /** The snapshot failed: its bytes count again. */
  recordSnapshotFailed(): void {
    this.bytesSinceSnapshot += this.bytesInSnapshot;
  }

  /** @returns Whether the entry is applied completely. */
  private applyOne(entry: Entry, mustPause?: () => boolean): boolean {
    let result = this.unfinished?.steps ?? this.effectOf(entry);
    if (result instanceof Steps) {
      this.unfinished ??= { steps: result, before: this.digest };
      if (!result.advance(mustPause)) {
        return false;
      }
      result = this.unfinished.steps.result;
      this.unfinished = null;
    }
    this.appliedIndex = entry.index;
    this.bytesSinceSnapshot += entryBytes(entry);
    this.maybeCapture();
    this.waiting.proposals.settle(entry, result);
    return true;
  }

  private maybeCapture(): void {
    const { capture, appliedIndex } = this;
    if (capture === null || capture.index > appliedIndex) {
      return;
    }
    this.capture = null;
    capture.take(capture.index === appliedIndex ? this.digest.checksum : null);
  }

  private effectOf(entry: Entry): unknown {
    switch (entry.kind) {
      case 'command':
        return this.stateMachine.begin({ index: entry.index, timeMs: entry.timeMs, data: entry.data });
      case 'configuration':
        return decodeConfiguration(entry.data);
      case 'noop':
        this.term = { term: entry.term, revision: this.stateMachine.revision() };
        return null;
    }
  }
}
