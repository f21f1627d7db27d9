import { waiterKeptMs } from '../../state-machine/index.js';
import type { CommandResult, Idempotency, KeyValueStore, LeaseId, LockCommand } from '../../state-machine/index.js';
import type { Caller } from '../context/request-context.js';
import { WaiterIndex } from './waiter-index.js';

export type AcquireCommand = Extract<LockCommand, { step: 'acquire' }>;

/** A granted lock. The TTL of its lease started no earlier than `sinceMs`, by this node's clock. */
export interface HeldSince {
  readonly lease: LeaseId;
  readonly fence: number;
  readonly ttlMs: number;
  readonly sinceMs: number;
}

/** Why the cluster refused to register a waiter again. */
export type AcquireRefusal = Exclude<CommandResult, { kind: 'locked' | 'lockHeld' }>;

/** How a wait ended: with a grant, a refusal, or `over` if it was stopped or its client is gone. */
export type WaitingOutcome = HeldSince | AcquireRefusal | 'over';

/** The client on whose behalf a command is proposed. Missing or null fields mean no token and no idempotency key. */
export interface Origin {
  /** `client` is read again for each proposal, because a JWT can be bound to another token during the wait. */
  readonly caller?: Pick<Caller, 'client'>;
  readonly idempotency?: Idempotency | null;
}

/** One attempt to acquire a lock. Attempts of the same request may wait at other nodes too. */
export interface WaitingRequest extends Origin {
  readonly command: AcquireCommand;
  /** A lower bound on the time at which the command was proposed. */
  readonly sinceMs: number;
  /** Whether the client can no longer receive the lock: it has disconnected, or lost its permission. */
  readonly isGone: () => boolean;
  /** Called once. */
  readonly onEnd: (outcome: WaitingOutcome) => void;
}

interface Waiting extends WaitingRequest {
  command: AcquireCommand;
  /** A lower bound on the time of the grant: a command proposed at this time still left the request waiting. */
  lockedAfterMs: number;
  isStopped: boolean;
  /** Whether a repeated `acquire` is in flight. */
  isAcquiring: boolean;
  /** Whether the outcome of the latest repeated `acquire` is unknown. The next renewal retries it. */
  hasFailed: boolean;
}

/** Maximum number of queue entries that one `renew` command renews. */
const renewedEntriesMax = 1000;

/**
 * If the grant may be older than this fraction of the TTL, `acquire` is proposed again to restart the lease. A node can
 * learn of a grant late, and the client must know how much of the TTL remains.
 */
const grantAgeFractionMax = 1 / 10;

export interface WaitingRequestsOptions {
  /**
   * Proposes a lock command; an `acquire` is proposed on behalf of `origin`. `onEnd` receives null if the command is
   * not known to be applied. A later renewal then retries it, or the lease expires.
   */
  readonly propose: (command: LockCommand, onEnd: (result: CommandResult | null) => void, origin?: Origin) => void;
  readonly store: Pick<KeyValueStore, 'isBusy' | 'level' | 'read' | 'peek'>;
  readonly nowMs: () => number;
}

/**
 * Tracks the requests that wait for locks on this node. It renews their queue entries and detects their grants.
 *
 * A client can retry a request on another node, so several attempts can share one queue entry. An attempt either
 * delivers the grant or proposes `leave`, never both, and it delivers only a grant that no other attempt can withdraw
 * (ADR 24).
 *
 * Call {@link checkAll} after every state change. Call {@link renew} once a second, which is twice as often as a queue
 * entry requires. The class uses callbacks instead of promises, so that the simulator can run it.
 */
export class WaitingRequests {
  private readonly waiting = new WaiterIndex<Waiting>();
  /** Attempts whose `leave` is not yet known to be applied, with the time of its first proposal. */
  private readonly leaving = new Map<AcquireCommand, number>();

  constructor(private readonly options: WaitingRequestsOptions) {}

  get size(): number {
    return this.waiting.size;
  }

  /** Tracks a request that already has a queue entry. @returns A function that stops the wait. */
  add(request: WaitingRequest): () => void {
    const flags = { isStopped: false, isAcquiring: false, hasFailed: false };
    const waiting = { ...request, ...flags, lockedAfterMs: request.sinceMs };
    this.waiting.set(waiting, request.command);
    if (request.isGone()) {
      this.stop(waiting);
    } else {
      this.checkOrDefer(waiting);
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

  /**
   * Withdraws an attempt from its queue entry. If it was the last attempt, this also releases a lock that was granted
   * in the meantime. While the outcome is unknown, {@link renew} retries the command.
   */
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

  /** Checks the requests that are due or whose queue entry has changed. The others cost nothing. */
  checkAll(): void {
    for (const waiting of this.waiting.takeDue(this.options.store.peek().locks.takeChangedWaiters())) {
      if (this.waiting.has(waiting)) {
        this.checkOrDefer(waiting);
      }
    }
  }

  renew(): void {
    this.stopGone();
    for (const [command, sinceMs] of this.leaving) {
      if (this.options.nowMs() - sinceMs > waiterKeptMs) {
        // The queue entry has expired.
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

  private checkOrDefer(waiting: Waiting): void {
    if (this.options.store.isBusy) {
      // Reading the holder would stall the node. `checkAll` runs when the command in progress is complete.
      this.waiting.markDue(waiting);
    } else {
      this.checkQueueEntry(waiting);
    }
  }

  private checkQueueEntry(waiting: Waiting): void {
    const { store, nowMs } = this.options;
    const { lockedAfterMs: sinceMs, command } = waiting;
    const queueEntry = store.peek().locks.waiter(command);
    if (queueEntry?.phase === 'waiting' || waiting.isAcquiring) {
      return;
    }
    const { name, lease, ttlMs, asker } = command;
    const holder = store.read().locks.holder(name);
    const isGranted = holder?.lease === lease;
    if (waiting.isGone()) {
      this.stop(waiting);
    } else if (isGranted && queueEntry?.attemptId === asker && nowMs() - sinceMs <= ttlMs * grantAgeFractionMax) {
      this.end(waiting, { lease, fence: holder.fence, ttlMs, sinceMs });
    } else if (isGranted || !waiting.hasFailed) {
      this.repeatAcquire(waiting);
    } else {
      // The request may have no queue entry, and then no change would signal a grant to another of its attempts.
      this.waiting.markDue(waiting);
    }
  }

  private renewQueueEntries(renewed: readonly Waiting[]): void {
    const { store, nowMs, propose } = this.options;
    const sinceMs = nowMs();
    const queueEntries = renewed.map(({ command: { name, lease } }) => ({ name, lease }));
    propose({ kind: 'lock', step: 'renew', places: queueEntries }, (result) => {
      if (result?.kind !== 'renewed') {
        return;
      }
      for (const waiting of renewed) {
        const entry = store.peek().locks.waiter(waiting.command);
        if (entry?.phase === 'waiting' && entry.attemptId === waiting.command.asker) {
          waiting.lockedAfterMs = Math.max(waiting.lockedAfterMs, sinceMs);
        } else {
          this.repeatAcquire(waiting);
        }
      }
    });
  }

  /**
   * Proposes `acquire` again. This registers an attempt that was displaced or lost its queue entry, or confirms its
   * grant and restarts the lease.
   */
  private repeatAcquire(waiting: Waiting): void {
    if (waiting.isAcquiring || !this.waiting.has(waiting)) {
      return;
    }
    waiting.isAcquiring = true;
    const sinceMs = this.options.nowMs();
    const onEnd = (result: CommandResult | null): void => {
      waiting.isAcquiring = false;
      // Changes to the queue entry were ignored while the proposal was in flight.
      this.waiting.markDue(waiting);
      waiting.hasFailed = result === null;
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
    // If the queue entry expired, another attempt may have given the request a new lease.
    waiting.command = { ...waiting.command, lease: result.lease };
    this.waiting.set(waiting, waiting.command);
    if (waiting.isGone()) {
      this.stop(waiting);
    } else if (result.kind === 'locked') {
      const { lease, fence, ttlMs } = result;
      this.end(waiting, { lease, fence, ttlMs, sinceMs });
    } else if (!waiting.isStopped) {
      // Later entries may have been applied before this result arrived.
      this.checkOrDefer(waiting);
    }
  }

  /** Ends a wait. If an `acquire` is in flight, this is deferred until its result, which may still be a grant. */
  private stop(waiting: Waiting, outcome: AcquireRefusal | 'over' = 'over'): void {
    waiting.isStopped = true;
    if (waiting.isAcquiring || !this.waiting.has(waiting)) {
      return;
    }
    this.waiting.delete(waiting);
    this.leave(waiting.command, () => {
      waiting.onEnd(outcome);
    });
  }

  private end(waiting: Waiting, outcome: WaitingOutcome): void {
    this.waiting.delete(waiting);
    waiting.onEnd(outcome);
  }
}
