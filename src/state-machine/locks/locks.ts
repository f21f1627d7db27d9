import { assert } from '../../shared/lib/assert.js';
import { textBytes } from '../../shared/lib/bytes.js';
import type { ByteReader } from '../../shared/lib/bytes.js';
import type { AccessRefusal, Auth } from '../auth/auth.js';
import type { Fence, LockCommand, QueueEntryId } from '../commands/commands.js';
import { strictRenewalLevel, lockReleaseLevel } from '../commands/levels.js';
import type { LeaseId } from '../commands/lifetimes.js';
import type { GrowthResultOf, Result, ResultOf } from '../commands/result-handlers.js';
import type { IdempotencyTable } from '../idempotency/idempotency-table.js';
import { keyCost } from '../keyspace/index.js';
import type { Keyspace, LockHolder, Mutation } from '../keyspace/index.js';
import type { Leases } from '../leases/leases.js';
import type { PrefixLimits } from '../quota/prefix-limits.js';
import type { Quota } from '../quota/quota.js';
import type { LogContext } from '../tables/log-context.js';
import type { SnapshotRecords } from '../tables/snapshot-records.js';
import type { Hash64 } from '../tables/state-checksum.js';
import { holderKey, Holders } from './holders.js';
import { describeLock, listLocks } from './lock-listing.js';
import type { ListedLock, ListingSources } from './lock-listing.js';
import { waiterKeptMs, WaitQueue } from './wait-queue.js';
import type { Waiter } from './wait-queue.js';
import { readWaiter, waiterRecords } from './waiter-records.js';
import { Waiters } from './waiters.js';

type Step<Name extends LockCommand['step']> = Extract<LockCommand, { step: Name }>;

/** What a waiter counts towards the quota besides its strings. It covers the lease and the key that come with the lock. */
const waiterCost = 1024;

/** A prefix can hold this many locks however far it is above its limit, so that lowering a limit stops no jobs or elections. */
const assuredLocks = 16;

interface Dependencies {
  readonly keyspace: Keyspace;
  readonly idempotency: IdempotencyTable;
  readonly quota: Quota;
  readonly limits: PrefixLimits;
  readonly leases: Leases;
  readonly auth: Auth;
}

/** Fair locks with fencing tokens. The holders are keys; only the wait queue is state of this feature. */
export class Locks {
  private readonly queue = new WaitQueue();
  private readonly holders: Holders;
  private readonly waiters: Waiters;

  constructor(
    private readonly context: LogContext,
    private readonly features: Dependencies,
  ) {
    this.holders = new Holders(context, features);
    this.waiters = new Waiters(context, this.queue, { ...features, holders: this.holders });
  }

  /** What all waiters count towards the quota. */
  get usedBytes(): number {
    return this.queue.size * waiterCost + this.queue.bytes;
  }

  /** When to look for abandoned waiters, in milliseconds of the log; Infinity if there are no waiters. */
  get nextExpiryMs(): number {
    return this.queue.size === 0 ? Infinity : this.context.timeMs + (this.queue.hasMoreExpired ? 0 : waiterKeptMs);
  }

  get checksum(): Hash64 {
    return this.queue.checksum;
  }

  /** Null if the lock is free. The value is a view, valid until the next change. */
  holder(name: string): (LockHolder & { readonly value: Uint8Array }) | null {
    const holder = this.holders.find(name);
    if (holder === null) {
      return null;
    }
    const stored = this.features.keyspace.get(holder.key);
    assert(stored !== undefined, 'a holder is a key');
    return { ...holder, value: stored.value };
  }

  /** Whether a command with this fence takes effect. */
  isHeld({ lock, fence }: Fence): boolean {
    return this.holders.find(lock)?.fence === fence;
  }

  /** See {@link listLocks}. Valid until the next change. */
  list(range: Record<'prefix' | 'after', string>): Iterable<ListedLock | string> {
    return listLocks(this.listingSources, range);
  }

  /** One lock of {@link list}; null if it is free. */
  describe(name: string): ListedLock | null {
    return describeLock(this.listingSources, name);
  }

  /** The first requests that wait for a lock, in the order in which they get it. */
  firstWaiters(name: string, countMax: number): readonly Pick<Waiter, 'value' | 'owner'>[] {
    return this.queue.waiting(name, this.context.timeMs).take(countMax).toArray();
  }

  waiter(name: QueueEntryId): Pick<Waiter, 'attemptId' | 'phase'> | undefined {
    return this.queue.find(name);
  }

  /** See {@link WaitQueue.takeChanged}. */
  takeChangedWaiters(): readonly QueueEntryId[] | null {
    return this.queue.takeChanged();
  }

  apply(mutation: Mutation, command: LockCommand): GrowthResultOf<LockCommand> | AccessRefusal {
    switch (command.step) {
      case 'acquire':
        return (
          this.limitRefusal(command) ??
          this.features.quota.coordinationRefusal(this.growthOf(command)) ??
          this.acquire(mutation, command)
        );
      case 'renew':
        return this.renew(mutation, command.places);
      case 'leave':
        return this.leave(mutation, command);
      case 'release':
        return this.release(mutation, command);
    }
  }

  /** A retry continues with the lease of the first attempt, if that holds the lock or still has its waiter. */
  resumeAcquire(
    mutation: Mutation,
    command: Step<'acquire'>,
    lease: LeaseId,
  ): ResultOf<Step<'acquire'>> | AccessRefusal {
    const resumed = { ...command, lease };
    const isKnown = this.waiters.holds(resumed) || this.waiters.current(resumed) !== undefined;
    return isKnown ? this.acquire(mutation, resumed) : { kind: 'lockLost' };
  }

  /** Passes on the locks that a command has freed. Call it after the deferred changes of every command. */
  grantFreed(mutation: Mutation): void {
    this.waiters.grantFreed(mutation);
  }

  /** Removes a batch of abandoned waiters. @returns Whether some are left. */
  expireWaiters(mutation: Mutation): boolean {
    return this.waiters.expire(mutation);
  }

  freeze(): SnapshotRecords {
    return waiterRecords([...this.queue.entries()], this.context.level);
  }

  /** @throws MalformedBytesError. */
  load(page: ByteReader): void {
    this.queue.set(readWaiter(page, this.context.level));
  }

  /** Only a new request for a free lock adds a key. A waiter takes the place of the holder before it. */
  private limitRefusal(command: Step<'acquire'>): Result<'prefixFull'> | null {
    const { keyspace, limits } = this.features;
    const key = holderKey(command);
    const bytes = keyCost(textBytes(key), command.value.length, true);
    const refusal = limits.growth({ keys: 1, bytes })?.setKey(key, bytes).refusal({ isLock: true }) ?? null;
    if (refusal === null) {
      return null;
    }
    const isQueued = (this.queue.find(command)?.phase ?? 'granted') !== 'granted';
    const held = keyspace.holders.names({ prefix: refusal.prefix, after: '' }).take(assuredLocks).toArray();
    return isQueued || this.holders.find(command.name) !== null || held.length < assuredLocks ? null : refusal;
  }

  private get listingSources(): ListingSources {
    const { keyspace, leases } = this.features;
    const waitingCount = (name: string): number => this.queue.waitingCount(name, this.context.timeMs);
    return { keyspace, leases, holders: this.holders, waitingCount };
  }

  /** A request that has a waiter or the lock continues in a full store, and so does one that only finds the lock held. */
  private growthOf(command: Step<'acquire'>): number {
    const { name, lease, value, waits } = command;
    const waiter = this.queue.find(command);
    if (waiter !== undefined) {
      return Math.max(0, value.length - waiter.value.length);
    }
    const holder = this.holders.find(name);
    const addsNothing = holder !== null && (holder.lease === lease || !waits);
    return addsNothing ? 0 : waiterCost + keyCost(textBytes(name), value.length, true);
  }

  private acquire(mutation: Mutation, command: Step<'acquire'>): ResultOf<Step<'acquire'>> | AccessRefusal {
    const { name, lease, ttlMs } = command;
    const { holders, waiters } = this;
    const { keyspace, leases, auth } = this.features;
    if (ttlMs === 0 && leases.find(lease) === undefined) {
      return { kind: 'leaseNotFound' };
    }
    // A retry names a new lease, so the pipeline has not checked the one that it continues with.
    const refusal = this.context.level >= strictRenewalLevel ? auth.renewalRefusal(mutation.actor, lease) : null;
    if (refusal !== null) {
      return refusal;
    }
    waiters.beginAttempt(mutation, command);
    waiters.grantNext(mutation, name);
    if (holders.find(name) === null) {
      holders.grant(mutation, { ...command, owner: mutation.tokenName });
      waiters.recordGranted(mutation, command);
    }
    const holder = holders.find(name);
    if (holder?.lease !== lease) {
      return this.waitOrStop(mutation, command);
    }
    // The client counts the TTL from this request on, even if it got the lock earlier.
    const renewedTtlMs = leases.renew(mutation, lease, auth.rulesHashAfterAcquire(mutation.actor, lease)) ?? ttlMs;
    return { kind: 'locked', revision: keyspace.revision, lease, ttlMs: renewedTtlMs, fence: holder.fence };
  }

  private waitOrStop(mutation: Mutation, command: Step<'acquire'>): ResultOf<Step<'acquire'>> {
    const { lease, waits, isLast } = command;
    if (waits) {
      this.features.auth.noteAttached(mutation, lease);
      return this.waiters.enqueue(mutation, command)
        ? { kind: 'lockHeld', lease, isWaiting: true }
        : { kind: 'lockTableFull' };
    }
    if (isLast) {
      this.waiters.cancel(mutation, command);
    } else {
      this.waiters.endAttempt(mutation, command);
    }
    return { kind: 'lockHeld', lease, isWaiting: false };
  }

  /** Renews all waiters before it grants a lock, so that the order of the queue decides and not that of the renewals. */
  private renew(mutation: Mutation, names: readonly QueueEntryId[]): ResultOf<Step<'renew'>> {
    const lost = names.filter((name) => !this.waiters.renew(mutation, name));
    this.waiters.grantEach(mutation, new Set(names.map(({ name }) => name)));
    return { kind: 'renewed', lost };
  }

  /** The last attempt that leaves withdraws its grant, which no client has received (ADR 24). */
  private leave(mutation: Mutation, command: Step<'leave'>): ResultOf<Step<'leave'>> {
    const holder = this.waiters.endAttempt(mutation, command) ? this.holders.find(command.name) : null;
    return holder?.lease === command.lease ? this.holders.release(mutation, holder) : { kind: 'noted' };
  }

  private release(mutation: Mutation, { name, fence }: Step<'release'>): ResultOf<Step<'release'>> | AccessRefusal {
    const holder = this.holders.find(name);
    if (holder?.fence !== fence) {
      return { kind: 'lockLost' };
    }
    const refusal = this.context.level >= lockReleaseLevel ? this.holders.releaseRefusal(holder, mutation.actor) : null;
    return refusal ?? this.holders.release(mutation, holder);
  }
}
