import { lockAttemptsLevel } from '../../../../src/state-machine/index.js';
import type { KeyValueStore, LeaseId, LockCommand } from '../../../../src/state-machine/index.js';
import type { Executed } from './lease-times.js';
import { holds } from './violation.js';

/** A request that was not renewed for this long does not wait any more, in milliseconds of the log. */
const freshMs = 2000;

/** After this long without a renewal, the store may drop it from the queue. */
const keptMs = 12_000;

/** Requests with one lease at one lock. */
interface Request {
  /** Index of the first one since the lease had the lock. */
  readonly firstIndex: number;
  /** Since which index there was no moment without a request that waits; null: none waits. */
  waitsSince: number | null;
  renewedMs: number;
  /** It brought a lease of its own, and waits only while that lives. */
  readonly hasLease: boolean;
  /** Its attempts that have not left, oldest first, each with the time until which it counts. */
  readonly attempts: Map<number, number>;
}

type Holder = { readonly lease: LeaseId; readonly fence: number } | null;

/** One lock, judged by what was asked and by who holds it after each command: I36 and I38. */
class Lock {
  private readonly requests = new Map<LeaseId, Request>();
  private holder: Holder = null;
  /** The highest fence that was given, and that of the last write which took effect. */
  private lastFence = 0;
  private lastEffect = 0;

  constructor(private readonly name: string) {}

  note(executed: Executed): void {
    const { envelope, result } = executed;
    const { command, fence } = envelope;
    if (fence?.lock === this.name && result.kind !== 'lockLost') {
      this.noteEffect(fence.fence, executed);
    }
    const holder = executed.store.read().locks.holder(this.name);
    if (this.holder !== null && holder?.fence !== this.holder.fence) {
      this.noteLoss(this.holder.lease, executed);
    }
    if (command.kind === 'lock') {
      this.noteStep(command, executed);
    }
    if (holder !== null && holder.fence !== this.holder?.fence) {
      this.noteGrant(holder, executed);
    } else if (holder === null) {
      this.checkFree(executed);
    }
    this.holder = holder;
  }

  private noteEffect(fence: number, { entry, store }: Executed): void {
    const words = (): string => `a write with fence ${fence} of ${this.name} takes effect at ${entry.index}`;
    holds(fence >= this.lastEffect, 'I36', () => `${words()}, after one with ${this.lastEffect}`);
    holds(fence === this.holder?.fence, 'I36', () => `${words()}, held with ${this.holder?.fence ?? 'none'}`);
    const isAlive = store.read().leases.find(this.holder.lease) !== undefined;
    holds(isAlive, 'I36', () => `${words()}, after the time of its lease`);
    this.lastEffect = fence;
  }

  /** Whoever lost the lock comes behind the others; a request that only stopped waiting keeps its turn. */
  private noteLoss(lease: LeaseId, { envelope: { command }, result }: Executed): void {
    const isLeft = command.kind === 'lock' && command.step === 'leave' && command.lease === lease;
    // A stale attempt can leave just as the lease expires, without being the cause of the loss.
    if (!isLeft || result.kind !== 'deleted') {
      this.requests.delete(lease);
    }
  }

  private noteStep(command: LockCommand, executed: Executed): void {
    switch (command.step) {
      case 'acquire':
        this.ask(command, executed);
        return;
      case 'renew':
        for (const { lease } of command.places.filter(({ name }) => name === this.name)) {
          this.renew(lease, executed);
        }
        return;
      case 'leave':
        this.leave(command, executed);
        return;
      case 'release':
        return;
    }
  }

  private ask(command: Extract<LockCommand, { step: 'acquire' }>, { entry, result, store }: Executed): void {
    if (command.name !== this.name || (result.kind !== 'locked' && result.kind !== 'lockHeld')) {
      return;
    }
    const known = this.requests.get(result.lease);
    const isFresh = known !== undefined && known.renewedMs + freshMs >= store.peek().timeMs;
    this.requests.set(result.lease, {
      firstIndex: known?.firstIndex ?? entry.index,
      waitsSince: (isFresh ? known.waitsSince : null) ?? entry.index,
      renewedMs: store.peek().timeMs,
      hasLease: command.ttlMs === 0,
      attempts: attemptsWith(command, known, store),
    });
    if (result.kind === 'lockHeld' && !result.isWaiting) {
      this.leave({ ...command, lease: result.lease }, { store });
    }
  }

  private renew(lease: LeaseId, { entry, result, store }: Executed): void {
    const request = this.requests.get(lease);
    const isLost =
      result.kind === 'renewed' && result.lost.some((place) => place.name === this.name && place.lease === lease);
    if (request !== undefined && isLost && request.renewedMs + keptMs < store.peek().timeMs) {
      this.requests.delete(lease);
    } else if (request !== undefined && request.waitsSince !== null) {
      const isLate = request.renewedMs + freshMs < store.peek().timeMs;
      request.waitsSince = isLate ? entry.index : request.waitsSince;
      request.renewedMs = store.peek().timeMs;
    }
  }

  private leave(
    { name, lease, asker }: Extract<LockCommand, { asker: number }>,
    { store }: Pick<Executed, 'store'>,
  ): void {
    const request = this.requests.get(lease);
    if (name !== this.name || request?.attempts.delete(asker) !== true) {
      return;
    }
    const [latest, latestUntilMs = 0] =
      [...request.attempts].findLast(([, untilMs]) => untilMs >= store.peek().timeMs) ?? [];
    if (latest === undefined) {
      request.waitsSince = null;
    } else {
      request.renewedMs = Math.min(request.renewedMs, latestUntilMs - freshMs);
      request.attempts.set(latest, Infinity);
    }
  }

  private noteGrant(holder: NonNullable<Holder>, { entry, store }: Executed): void {
    const words = (): string => `${this.name} goes to ${holder.lease} at ${entry.index}`;
    holds(holder.fence > this.lastFence, 'I36', () => `${words()} with fence ${holder.fence} after ${this.lastFence}`);
    this.lastFence = holder.fence;
    const winner = this.requests.get(holder.lease);
    holds(winner !== undefined && winner.waitsSince !== null, 'I38', () => `${words()}, who does not ask for it`);
    const isFresh = winner.renewedMs + freshMs >= store.peek().timeMs;
    holds(isFresh, 'I38', () => `${words()}, who asked ${store.peek().timeMs - winner.renewedMs} ms ago`);
    for (const [lease, { waitsSince }] of this.waiting(store)) {
      const isBefore = lease !== holder.lease && waitsSince < winner.firstIndex;
      holds(
        !isBefore,
        'I38',
        () => `${words()}, who asked at ${winner.firstIndex}; ${lease} waits since ${waitsSince}`,
      );
    }
  }

  /** A lock whose holder has gone goes to whoever waits; if only the time of the holder is over, with the next `expire`. */
  private checkFree(executed: Executed): void {
    const { entry, store } = executed;
    if (this.looksForNext(executed)) {
      const [lease] = this.waiting(store)[0] ?? [];
      holds(lease === undefined, 'I38', () => `${this.name} is free at ${entry.index} and ${lease ?? 0} waits`);
    }
  }

  /** Whether the command gives the lock away if it is free. */
  private looksForNext({ envelope: { command }, result }: Executed): boolean {
    if (command.kind === 'lease') {
      const isRevoked = command.step === 'revoke' && result.kind === 'deleted' && command.id === this.holder?.lease;
      return isRevoked || command.step === 'expire';
    }
    return command.kind === 'lock' && 'name' in command && command.name === this.name && result.kind === 'deleted';
  }

  /** The requests that wait for certain, with the index since which they do. */
  private waiting(store: KeyValueStore): [LeaseId, { readonly waitsSince: number }][] {
    return [...this.requests].flatMap(([lease, { waitsSince, renewedMs, hasLease }]) => {
      const isWaiting =
        renewedMs + freshMs >= store.peek().timeMs && (!hasLease || store.read().leases.find(lease) !== undefined);
      return isWaiting && waitsSince !== null ? [[lease, { waitsSince }]] : [];
    });
  }
}

/** The latest attempt counts for as long as its request is renewed, and those before it for `freshMs` more. */
function attemptsWith(
  { asker, isLast }: Extract<LockCommand, { step: 'acquire' }>,
  known: Request | undefined,
  store: KeyValueStore,
): Map<number, number> {
  const attempts = new Map<number, number>();
  if (known !== undefined && !isLast && store.level >= lockAttemptsLevel) {
    known.attempts.forEach((untilMs, each) => attempts.set(each, Math.min(untilMs, known.renewedMs + freshMs)));
    attempts.delete(asker);
  }
  return attempts.set(asker, Infinity);
}

/** I36 and I38 for all locks: who gets them, and whose writes take effect. */
export class LockOrder {
  private readonly locks: readonly Lock[];

  constructor(names: readonly string[]) {
    this.locks = names.map((name) => new Lock(name));
  }

  note(executed: Executed): void {
    for (const lock of this.locks) {
      lock.note(executed);
    }
  }
}
