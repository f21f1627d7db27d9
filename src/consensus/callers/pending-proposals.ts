import { SequenceMap } from '../../shared/lib/sequence-map.js';
import type {
  Entry,
  LogIndex,
  MembershipChange,
  Proposal,
  ProposalId,
  ProposalOutcome,
  ProposalRefusal,
  SnapshotMetadata,
  Term,
} from '../../raft/index.js';
import { NoLeaderError, OutcomeUnknownError, OverloadedError, ShuttingDownError } from './consensus.errors.js';
import type { ConsensusError } from './consensus.errors.js';
import { refusalError } from './refusal-error.js';

/** A caller on this node that waits for an outcome. Exactly one of the two functions is called, once. */
export interface Caller<T> {
  readonly resolve: (value: T) => void;
  readonly reject: (error: ConsensusError) => void;
}

/** Learns how far a command has come. It is called within the loop, maybe repeatedly for one stage, and must not throw. */
export interface ProposalObserver {
  enter(stage: 'wait' | 'replicate' | 'apply'): void;
}

/** What is replicated for a caller. */
export type Content =
  | { readonly kind: 'command'; readonly data: Uint8Array; readonly observer?: ProposalObserver | undefined }
  | { readonly kind: 'change'; readonly change: MembershipChange };

interface Waiting {
  readonly content: Content;
  readonly caller: Caller<unknown>;
  readonly observer: ProposalObserver | undefined;
  readonly deadlineMs: number;
  readonly bytes: number;
  /** Until when the leader may hold it back. */
  readonly queueUntilMs: number;
  /** The term in which it is appended or never; null before it is proposed. */
  term: Term | null;
  /** Index of its entry, null while that is not known. */
  index: LogIndex | null;
}

/** Urgent commands may wait beside as many others as the limits allow: so many callers and bytes. */
const urgentCapacity = { count: 1000, bytes: 1024 * 1024 } as const;

export interface ProposalLimits {
  /** Callers and bytes of commands that may wait at a time. */
  readonly countMax: number;
  readonly bytesMax: number;
  /** Whether a command is taken above the limits too. */
  readonly isUrgent: (command: Uint8Array) => boolean;
  /** A command that the leader has held back and returned is proposed again if it may queue at least this much longer. */
  readonly retryMs: number;
}

/** What the core takes next, in this order: the sequence numbers rise. */
export interface ProposalBatch {
  readonly proposals: readonly Proposal[];
  readonly changes: readonly { readonly id: ProposalId; readonly change: MembershipChange }[];
}

/**
 * The callers of this node that wait until their entry is applied.
 *
 * One that no log can contain waits for the next leader and is proposed again under a new number. One that a log may
 * contain is never proposed again: it is settled by its own entry, or ends as unknown.
 */
export class PendingProposals {
  private queued: Waiting[] = [];
  /** By the sequence of their proposals. */
  private readonly sent = new SequenceMap<Waiting>();
  private highestAppliedTerm: Term = 0;
  private bytesWaiting = 0;
  /** Whether any caller has had an observer. */
  private isObserved = false;
  private isClosed = false;
  private applying: ProposalId | null = null;
  /** The time of the last call of {@link expire}. */
  private nowMs = 0;

  /** @param origin - Names this process in proposal ids. */
  constructor(
    private readonly origin: string,
    private readonly limits: ProposalLimits,
  ) {}

  /** Adds a caller; rejects it at once where too many wait, or if the node has stopped. */
  add(content: Content, caller: Caller<unknown>, deadlineMs: number, queueUntilMs = deadlineMs): void {
    if (this.isClosed) {
      caller.reject(new ShuttingDownError('the node has stopped; the request was not proposed'));
      return;
    }
    const bytes = content.kind === 'command' ? content.data.length : 0;
    if (content.kind === 'command' && !this.hasCapacityFor(bytes) && !this.mayPass(content.data)) {
      caller.reject(new OverloadedError('too many writes are pending on this node'));
      return;
    }
    this.bytesWaiting += bytes;
    const observer = content.kind === 'command' ? content.observer : undefined;
    this.isObserved ||= observer !== undefined;
    this.queued.push({ content, caller, observer, deadlineMs, bytes, queueUntilMs, term: null, index: null });
  }

  /** Whether a further command would be refused, however short it is. */
  get isFull(): boolean {
    return !this.hasCapacityFor(1);
  }

  get size(): number {
    return this.queued.length + this.sent.size;
  }

  /** Numbers everything that waits to be proposed and takes it; the changes come after the proposals. */
  takeBatch(): ProposalBatch {
    const { queued } = this;
    this.queued = [];
    const proposals: Proposal[] = [];
    for (const waiting of queued) {
      if (waiting.content.kind === 'command') {
        waiting.observer?.enter('replicate');
        proposals.push({ id: this.number(waiting), data: waiting.content.data });
      }
    }
    const changes: { id: ProposalId; change: MembershipChange }[] = [];
    // A leader ignores a number below one that it has seen, as a late copy: so the numbers rise in the order of sending.
    if (proposals.length < queued.length) {
      for (const waiting of queued) {
        if (waiting.content.kind === 'change') {
          changes.push({ id: this.number(waiting), change: waiting.content.change });
        }
      }
    }
    return { proposals, changes };
  }

  /** The core decided about a proposal. */
  recordOutcome(outcome: ProposalOutcome): void {
    const waiting = this.sent.get(outcome.sequence);
    if (waiting === undefined) {
      return;
    }
    switch (outcome.kind) {
      case 'accepted':
        waiting.term = outcome.term;
        waiting.index = outcome.index;
        return;
      case 'forwarded':
        waiting.term = outcome.term;
        return;
      case 'refused':
        if (waiting.index === null) {
          this.sent.take(outcome.sequence);
          this.refuse(waiting, outcome.reason);
        }
    }
  }

  /** These entries are the next to be applied, and the first begins or continues now. */
  recordCommitted(entries: readonly Entry[]): void {
    this.applying = entries[0]?.proposal ?? null;
    if (!this.isObserved) {
      return;
    }
    for (const { proposal } of entries) {
      if (proposal?.origin === this.origin) {
        this.sent.get(proposal.sequence)?.observer?.enter('apply');
      }
    }
  }

  /**
   * An entry was applied here with this result.
   *
   * The first entry of a later term decides all proposals of earlier terms. Those that are in the log come before it and
   * have been applied; the others were lost with their leader and can never be appended, so they are proposed again.
   */
  settle(entry: Entry, result: unknown): void {
    if (entry.proposal?.origin === this.origin) {
      this.take(entry.proposal.sequence)?.caller.resolve(result);
    }
    if (entry.term > this.highestAppliedTerm) {
      this.highestAppliedTerm = entry.term;
      for (const [sequence, waiting] of this.sent) {
        if (waiting.term !== null && waiting.term < entry.term) {
          this.sent.take(sequence);
          this.queueAgain(waiting);
        }
      }
    }
  }

  /** A snapshot replaced the state: whether it contains the entries of waiting callers cannot be known. */
  recordSnapshot(metadata: SnapshotMetadata): void {
    this.highestAppliedTerm = Math.max(this.highestAppliedTerm, metadata.lastIncludedTerm);
    this.failSent(
      (waiting) =>
        waiting.term !== null &&
        waiting.term <= metadata.lastIncludedTerm &&
        (waiting.index === null || waiting.index <= metadata.lastIncludedIndex),
      'a snapshot took the place of its entry',
    );
  }

  /** Rejects callers whose deadline has passed. One whose entry is being applied gets its result, which is no longer in doubt. */
  expire(nowMs: number): void {
    this.nowMs = nowMs;
    const overdue = this.queued.filter((waiting) => waiting.deadlineMs <= nowMs);
    this.queued = this.queued.filter((waiting) => waiting.deadlineMs > nowMs);
    for (const waiting of overdue) {
      this.drop(waiting, new NoLeaderError('no leader was found in time; the request was not proposed'));
    }
    const applying = this.applying?.origin === this.origin ? this.sent.get(this.applying.sequence) : undefined;
    this.failSent((waiting) => waiting.deadlineMs <= nowMs && waiting !== applying, 'no response arrived in time');
  }

  /** The node stops: rejects all callers. */
  close(): void {
    this.isClosed = true;
    for (const waiting of this.queued.splice(0)) {
      this.drop(waiting, new ShuttingDownError('the node is stopping; the request was not proposed'));
    }
    this.failSent(() => true, 'the node is stopping');
  }

  private number(waiting: Waiting): ProposalId {
    return { origin: this.origin, sequence: this.sent.add(waiting) };
  }

  /** @param extra - Room beside the limits. */
  private hasCapacityFor(bytes: number, extra = { count: 0, bytes: 0 }): boolean {
    const { countMax, bytesMax } = this.limits;
    return this.size < countMax + extra.count && this.bytesWaiting + bytes <= bytesMax + extra.bytes;
  }

  private mayPass(command: Uint8Array): boolean {
    return this.hasCapacityFor(command.length, urgentCapacity) && this.limits.isUrgent(command);
  }

  private refuse(waiting: Waiting, reason: ProposalRefusal): void {
    const wasHeld = reason === 'notReady' && waiting.content.kind === 'command';
    const error = wasHeld ? this.heldTooLong(waiting) : refusalError(reason);
    if (error !== null) {
      this.drop(waiting, error);
      return;
    }
    this.queueAgain(waiting);
  }

  /** Null if it may be proposed again. Held past its deadline, it would end with an unknown outcome. */
  private heldTooLong({ queueUntilMs }: Waiting): ConsensusError | null {
    return queueUntilMs - this.nowMs < this.limits.retryMs
      ? new OverloadedError('large writes arrive faster than the cluster stores them')
      : null;
  }

  private queueAgain(waiting: Waiting): void {
    waiting.term = null;
    waiting.index = null;
    waiting.observer?.enter('wait');
    this.queued.push(waiting);
  }

  private failSent(isDone: (waiting: Waiting) => boolean, why: string): void {
    for (const [sequence, waiting] of this.sent) {
      if (isDone(waiting)) {
        this.take(sequence);
        waiting.caller.reject(new OutcomeUnknownError(`${why}: the write may or may not be applied`));
      }
    }
  }

  private take(sequence: number): Waiting | undefined {
    const waiting = this.sent.take(sequence);
    if (waiting !== undefined) {
      this.bytesWaiting -= waiting.bytes;
    }
    return waiting;
  }

  private drop(waiting: Waiting, error: ConsensusError): void {
    this.bytesWaiting -= waiting.bytes;
    waiting.caller.reject(error);
  }
}
