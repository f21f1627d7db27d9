import { lockAttemptsLevel, lockReleaseLevel, waiterKeptMs } from '../../state-machine/index.js';
import type { CommandResult, Idempotency, KeyValueStore, LeaseId, LockCommand } from '../../state-machine/index.js';
import type { Caller } from '../context/request-context.js';
import { WaiterIndex } from './waiter-index.js';

export type AcquireCommand = Extract<LockCommand, { step: 'acquire' }>;

/** A lock that a request got. The time of its lease began at `sinceMs` or later, by the clock of this node. */
export interface HeldSince {
  readonly lease: LeaseId;
  readonly fence: number;
  readonly ttlMs: number;
  readonly sinceMs: number;
}

/** Why the cluster refused to register a waiter again. */
export type AcquireRefusal = Exclude<CommandResult, { kind: 'locked' | 'lockHeld' }>;

/** How waiting ended: with the lock, by a refusal, or `over`: it was stopped, or its client is gone. */
export type WaitingOutcome = HeldSince | AcquireRefusal | 'over';

/** On whose behalf a command is proposed. Missing or null: without a token, without an idempotency key. */
export interface Origin {
  /** Its client is read for each proposal, since a JWT can move to another token while it waits. */
  readonly caller?: Pick<Caller, 'client'>;
  readonly idempotency?: Idempotency | null;
}

/** One attempt to acquire a lock. Attempts of the same request may wait at other nodes too. */
export interface WaitingRequest extends Origin {
  readonly command: AcquireCommand;
  /** When the command was proposed, at the earliest. */
  readonly sinceMs: number;
  /** Whether the client can no longer receive the lock: it has disconnected, or lost its permission. */
  readonly isGone: () => boolean;
  /** Called once. */
  readonly onEnd: (outcome: WaitingOutcome) => void;
}

interface Waiting extends WaitingRequest {
  command: AcquireCommand;
  /** A command was proposed then after which the request still had no lock. */
  lockedAfterMs: number;
  isStopped: boolean;
  /** Whether its command is proposed once more at present. */
  isAsking: boolean;
  /** Whether the latest such proposal failed. The next renewal repeats it. */
  hasFailed: boolean;
  /** False once it may have displaced an attempt that delivered the lock, see {@link WaitingRequests.canWithdraw}. */
  mayLeave: boolean;
}

/** Most places that one entry renews. */
const renewedEntriesMax = 1000;

/**
 * A request that can have got its lock so long ago asks once more, which begins the time of its lease anew: as a part of that time.
 * A node can learn late of a lock, and its client has to know how much time is left.
 */
const unknownPart = 1 / 10;

export interface WaitingRequestsOptions {
  /** Replicates a step, for a client where it asks for a lock. `onEnd` gets null if it is not known to be applied: a later renewal repeats it, or the lease ends. */
  readonly propose: (command: LockCommand, onEnd: (result: CommandResult | null) => void, origin?: Origin) => void;
  readonly store: Pick<KeyValueStore, 'isBusy' | 'level' | 'read' | 'peek'>;
  readonly nowMs: () => number;
}

/**
 * The requests on this node that wait for locks. It says for them that they still wait, and notices when they have one.
 *
 * An attempt either delivers a grant or leaves, never both, and it delivers only a grant that no other attempt can withdraw (ADR 24).
 *
 * The caller calls `look` whenever the state has changed, and `renew` once a second: twice as often as a place needs it. There are
 * no promises here, so that the simulator can run it.
 */
export class WaitingRequests {
  private readonly waiting = new WaiterIndex<Waiting>();
  /** Requests that do not wait any more, which the cluster does not know yet, and since when. */
  private readonly leaving = new Map<AcquireCommand, number>();

  constructor(private readonly options: WaitingRequestsOptions) {}

  get size(): number {
    return this.waiting.size;
  }

  /**
   * Whether an `acquire` that is proposed now may be followed by `leave`, whatever its result. Below `lockAttemptsLevel` it
   * takes over the grant of another attempt, and its `leave` would free a lock that a client holds.
   */
  get canWithdraw(): boolean {
    return this.options.store.level >= lockAttemptsLevel;
  }

  /** Adds a request that has a place. @returns How to stop. */
  add(request: WaitingRequest): () => void {
    const flags = { isStopped: false, isAsking: false, hasFailed: false, mayLeave: true };
    const waiting = { ...request, ...flags, lockedAfterMs: request.sinceMs };
    this.waiting.set(waiting, request.command);
    if (request.isGone()) {
      this.stop(waiting);
    } else {
      this.check(waiting);
    }
    return () => {
      this.stop(waiting);
    };
  }

  /** Stops the requests whose client can no longer receive the lock. */
  stopGone(): void {
    for (const waiting of this.waiting) {
      if (waiting.isGone()) {
        this.stop(waiting);
      }
    }
  }

  stopAll(): void {
    for (const waiting of this.waiting) {
      this.stop(waiting);
    }
  }

  /** Gives the place of a request back, and the lock if it got that meanwhile. */
  leave(command: AcquireCommand, onEnd: () => void = () => undefined): void {
    const { name, lease, asker } = command;
    this.leaving.set(command, this.leaving.get(command) ?? this.options.nowMs());
    this.options.propose({ kind: 'lock', step: 'leave', name, lease, asker }, (result) => {
      if (result !== null) {
        this.leaving.delete(command);
      }
      onEnd();
    });
  }

  /** Costs nothing for a request whose place still waits. */
  checkAll(): void {
    for (const waiting of this.waiting.takeDue(this.options.store.peek().locks.takeChangedWaiters())) {
      if (this.waiting.has(waiting)) {
        this.check(waiting);
      }
    }
  }

  renew(): void {
    this.stopGone();
    for (const [command, sinceMs] of this.leaving) {
      if (this.options.nowMs() - sinceMs > waiterKeptMs) {
        // The place has gone by itself.
        this.leaving.delete(command);
      } else {
        this.leave(command);
      }
    }
    const all = [...this.waiting];
    for (let from = 0; from < all.length; from += renewedEntriesMax) {
      this.renewQueueEntries(all.slice(from, from + renewedEntriesMax));
    }
  }

  private check(waiting: Waiting): void {
    if (this.options.store.isBusy) {
      // Reading the holder would stall the node. `look` follows when the command is complete.
      this.waiting.markDue(waiting);
    } else {
      this.checkQueueEntry(waiting);
    }
  }

  private checkQueueEntry(waiting: Waiting): void {
    const { store, nowMs } = this.options;
    const { lockedAfterMs: sinceMs, command } = waiting;
    const place = store.peek().locks.waiter(command);
    if (place?.phase === 'waiting' || waiting.isAsking) {
      return;
    }
    const { name, lease, ttlMs, asker } = command;
    const holder = store.read().locks.holder(name);
    const isGranted = holder?.lease === lease;
    if (waiting.isGone()) {
      this.stop(waiting);
    } else if (isGranted && place?.attemptId === asker && nowMs() - sinceMs <= ttlMs * unknownPart) {
      this.end(waiting, { lease, fence: holder.fence, ttlMs, sinceMs });
    } else if (isGranted || !waiting.hasFailed) {
      this.askAgain(waiting);
    } else {
      // Without a place, no change of one would announce a grant to another attempt.
      this.waiting.markDue(waiting);
    }
  }

  private renewQueueEntries(renewed: readonly Waiting[]): void {
    const { store, nowMs, propose } = this.options;
    const sinceMs = nowMs();
    const places = renewed.map(({ command: { name, lease } }) => ({ name, lease }));
    propose({ kind: 'lock', step: 'renew', places }, (result) => {
      if (result?.kind !== 'renewed') {
        return;
      }
      for (const waiting of renewed) {
        const place = store.peek().locks.waiter(waiting.command);
        if (place?.phase === 'waiting' && place.attemptId === waiting.command.asker) {
          waiting.lockedAfterMs = Math.max(waiting.lockedAfterMs, sinceMs);
        } else {
          this.askAgain(waiting);
        }
      }
    });
  }

  /** Registers an attempt again that lost its place or was displaced, or confirms its grant and restarts the lease. */
  private askAgain(waiting: Waiting): void {
    if (waiting.isAsking || !this.waiting.has(waiting)) {
      return;
    }
    waiting.isAsking = true;
    const { canWithdraw } = this;
    const sinceMs = this.options.nowMs();
    const onEnd = (result: CommandResult | null): void => {
      waiting.isAsking = false;
      // Changes of its place were ignored meanwhile.
      this.waiting.markDue(waiting);
      waiting.hasFailed = result === null;
      waiting.mayLeave &&= canWithdraw || (result !== null && result.kind !== 'locked');
      if (result !== null) {
        this.handleResult(waiting, result, sinceMs);
      }
      if (waiting.isStopped) {
        this.stop(waiting);
      }
    };
    this.options.propose(waiting.command, onEnd, waiting);
  }

  private handleResult(waiting: Waiting, result: CommandResult, sinceMs: number): void {
    if (result.kind !== 'locked' && result.kind !== 'lockHeld') {
      this.stop(waiting, result);
      return;
    }
    // After its place expired, another attempt may have given the request a new lease.
    waiting.command = { ...waiting.command, lease: result.lease };
    this.waiting.set(waiting, waiting.command);
    if (waiting.isGone()) {
      this.stop(waiting);
    } else if (result.kind === 'locked') {
      const { lease, fence, ttlMs } = result;
      this.end(waiting, { lease, fence, ttlMs, sinceMs });
    } else if (!waiting.isStopped) {
      // Later entries may have been applied before this result arrived.
      this.check(waiting);
    }
  }

  /** Waits for a proposal in flight, which may still bring the lock. */
  private stop(waiting: Waiting, outcome: AcquireRefusal | 'over' = 'over'): void {
    waiting.isStopped = true;
    if (waiting.isAsking || !this.waiting.has(waiting)) {
      return;
    }
    const { command } = waiting;
    if (waiting.mayLeave && !this.wouldEndOtherLock(command)) {
      this.waiting.delete(waiting);
      this.leave(command, () => {
        waiting.onEnd(outcome);
      });
    } else if (command.waits && this.options.store.peek().locks.waiter(command)?.phase === 'waiting') {
      // An attempt that does not wait suspends the place too, and frees no lock.
      waiting.command = { ...command, waits: false };
      this.askAgain(waiting);
    } else {
      this.end(waiting, outcome);
    }
  }

  /** Below `lockReleaseLevel`, withdrawing a grant ends its lease even if another lock created that. */
  private wouldEndOtherLock({ lease, ttlMs }: AcquireCommand): boolean {
    const { store } = this.options;
    return store.level < lockReleaseLevel && ttlMs === 0 && store.read().leases.find(lease)?.isForLock === true;
  }

  private end(waiting: Waiting, outcome: WaitingOutcome): void {
    this.waiting.delete(waiting);
    waiting.onEnd(outcome);
  }
}
