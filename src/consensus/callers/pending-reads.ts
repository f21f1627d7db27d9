import { SequenceMap } from '../../shared/lib/sequence-map.js';
import type { LogIndex, ReadConfirmation, ReadOutcome } from '../../raft/index.js';
import { NoLeaderError, OverloadedError, ReadTimeoutError, ShuttingDownError } from './consensus.errors.js';
import type { Caller } from './pending-proposals.js';

interface Reader {
  readonly caller: Caller<void>;
  readonly deadlineMs: number;
  readonly confirmation: ReadConfirmation;
}

interface Group {
  readers: Reader[];
}

interface ApplyWait {
  readonly reader: Reader;
  readonly readIndex: LogIndex;
}

interface RevisionWait {
  readonly caller: Caller<void>;
  readonly deadlineMs: number;
  readonly revision: number;
}

/**
 * Callers of this node that wait until they may read its state machine.
 *
 * A group of readers shares a question for the read index, and then waits until it is applied here. A reader whose leader was lost
 * asks again: reading twice changes nothing.
 */
export class PendingReads {
  private queued: Reader[] = [];
  private readonly asked = new SequenceMap<Group>();
  private applyWaits: ApplyWait[] = [];
  /** Lowest revision first. */
  private revisionWaits: RevisionWait[] = [];
  private askedCount = 0;

  /** @param countMax - Readers that may wait at a time. */
  constructor(
    private readonly countMax: number,
    private applied: { index: LogIndex; revision: number },
  ) {}

  /** Adds a reader; rejects it at once where too many wait. */
  add(confirmation: ReadConfirmation, caller: Caller<void>, deadlineMs: number): void {
    if (this.size >= this.countMax) {
      caller.reject(new OverloadedError('too many reads are pending on this node'));
      return;
    }
    this.addOwn(confirmation, caller, deadlineMs);
  }

  /** Adds a reader however many wait. */
  addOwn(confirmation: ReadConfirmation, caller: Caller<void>, deadlineMs: number): void {
    this.queued.push({ caller, deadlineMs, confirmation });
  }

  /** Resolves the caller once the state machine has this revision. Where too many wait, the highest revision gives way. */
  addRevision(revision: number, caller: Caller<void>, deadlineMs: number): void {
    if (this.applied.revision >= revision) {
      caller.resolve();
      return;
    }
    const waits = this.revisionWaits;
    waits.splice(waits.findLastIndex((wait) => wait.revision <= revision) + 1, 0, { caller, deadlineMs, revision });
    if (waits.length > this.countMax) {
      waits.pop()?.caller.reject(new OverloadedError('too many reads are pending on this node'));
    }
  }

  /** Number of readers that wait. */
  get size(): number {
    return this.queued.length + this.askedCount + this.applyWaits.length;
  }

  /** Whether no reader waits, not even for a revision. */
  get isEmpty(): boolean {
    return this.size + this.revisionWaits.length === 0;
  }

  /** Takes the readers that wait to be asked for, as one group; null where there are none. */
  takeGroup(confirmation: ReadConfirmation): number | null {
    const readers = this.queued.filter((reader) => reader.confirmation === confirmation);
    if (readers.length === 0) {
      return null;
    }
    this.queued =
      readers.length === this.queued.length ? [] : this.queued.filter((r) => r.confirmation !== confirmation);
    this.askedCount += readers.length;
    return this.asked.add({ readers });
  }

  /** The core gave a read index to groups, or lost the leader. */
  recordOutcome(outcome: ReadOutcome): void {
    for (const group of outcome.ids) {
      const readers = this.asked.take(group)?.readers ?? [];
      this.askedCount -= readers.length;
      for (const reader of readers) {
        this.proceed(reader, outcome.readIndex);
      }
    }
  }

  /** Entries were applied: resolves the readers that waited for them. */
  recordApplied(index: LogIndex, revision: number): void {
    this.applied = { index, revision };
    if (this.applyWaits.length > 0) {
      const ready = this.applyWaits.filter((wait) => wait.readIndex <= index);
      this.applyWaits = this.applyWaits.filter((wait) => wait.readIndex > index);
      ready.forEach((wait) => {
        wait.reader.caller.resolve();
      });
    }
    while ((this.revisionWaits[0]?.revision ?? Infinity) <= revision) {
      this.revisionWaits.shift()?.caller.resolve();
    }
  }

  /** Rejects callers whose deadline has passed. */
  expire(nowMs: number): void {
    const isOverdue = (reader: { readonly deadlineMs: number }): boolean => reader.deadlineMs <= nowMs;
    const noLeader = (): NoLeaderError => new NoLeaderError('no leader confirmed the read in time');
    this.queued = rejectWhere(this.queued, isOverdue, noLeader);
    for (const [, group] of this.asked) {
      const left = rejectWhere(group.readers, isOverdue, noLeader);
      this.askedCount -= group.readers.length - left.length;
      group.readers = left;
    }
    this.applyWaits = rejectWaits(this.applyWaits, isOverdue);
    const late = this.revisionWaits.filter(isOverdue);
    this.revisionWaits = this.revisionWaits.filter((wait) => !isOverdue(wait));
    late.forEach((wait) => {
      wait.caller.reject(new ReadTimeoutError('this node has not applied the revision in time'));
    });
  }

  /** The node stops: rejects all callers. */
  close(): void {
    const callers = [
      ...this.queued.splice(0),
      ...this.asked.takeAll().flatMap(({ readers }) => readers),
      ...this.applyWaits.splice(0).map((wait) => wait.reader),
      ...this.revisionWaits.splice(0),
    ].map((waiting) => waiting.caller);
    this.askedCount = 0;
    callers.forEach((caller) => {
      caller.reject(new ShuttingDownError('the node is stopping'));
    });
  }

  private proceed(reader: Reader, readIndex: LogIndex | null): void {
    if (readIndex === null) {
      this.queued.push(reader);
    } else if (readIndex <= this.applied.index) {
      reader.caller.resolve();
    } else {
      this.applyWaits.push({ reader, readIndex });
    }
  }
}

function rejectWhere(readers: Reader[], isOverdue: (reader: Reader) => boolean, error: () => NoLeaderError): Reader[] {
  readers.filter(isOverdue).forEach((reader) => {
    reader.caller.reject(error());
  });
  return readers.filter((reader) => !isOverdue(reader));
}

function rejectWaits(waits: ApplyWait[], isOverdue: (reader: Reader) => boolean): ApplyWait[] {
  waits
    .filter((wait) => isOverdue(wait.reader))
    .forEach((wait) => {
      wait.reader.caller.reject(new ReadTimeoutError('this node has not applied what the read needs in time'));
    });
  return waits.filter((wait) => !isOverdue(wait.reader));
}
