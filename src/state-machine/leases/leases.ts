import type { ByteReader, ByteWriter } from '../../shared/lib/bytes.js';
import type { LeaseCommand } from '../commands/commands.js';
import { batchLimitsLevel, checkedRenewalLevel, leaseLevel } from '../commands/levels.js';
import type { LeaseId } from '../commands/lifetimes.js';
import type { GrowthResultOf, Result, ResultOf } from '../commands/result-handlers.js';
import { directDeletionsMax } from '../keyspace/index.js';
import type { Keyspace, Mutation } from '../keyspace/index.js';
import type { Quota } from '../quota/quota.js';
import type { LogContext } from '../tables/log-context.js';
import { requireIntact } from '../tables/snapshot-records.js';
import type { SnapshotRecords } from '../tables/snapshot-records.js';
import type { Hash64 } from '../tables/state-checksum.js';
import { leasesMax, LeaseTable } from './lease-table.js';
import type { Lease } from './lease-table.js';

type Step<Name extends LeaseCommand['step']> = Extract<LeaseCommand, { step: Name }>;

/** What a lease counts towards the quota. */
const leaseCost = 512;

/** Keys after which one `expire` leaves the rest to the next. With this limit, a deferred deletion is the last of its command. */
const expiredKeysMax = directDeletionsMax;

/** Leases that one `expire` ends, from {@link batchLimitsLevel} on. A lease costs as much time as several keys. */
const expiredLeasesMax = 250;

const leaseFlags = { isForLock: 1, hasRulesHash: 2 } as const;

/** The leases. One whose time is over has ended for every command, even before its keys are deleted. */
export class Leases {
  private table = new LeaseTable();
  private lastLoadedId: LeaseId = 0;

  constructor(
    private readonly context: LogContext,
    private readonly keyspace: Keyspace,
    private readonly quota: Quota,
  ) {}

  /** Includes expired leases that were not removed yet. */
  get size(): number {
    return this.table.size;
  }

  /** What all leases count towards the quota. */
  get usedBytes(): number {
    return this.table.size * leaseCost;
  }

  /** In milliseconds of the log; Infinity if there is no lease. */
  get nextExpiryMs(): number {
    return this.table.first?.endsMs ?? Infinity;
  }

  get checksum(): Hash64 {
    return this.table.checksum;
  }

  /** Undefined if the lease has ended. */
  find(id: LeaseId): Lease | undefined {
    return this.table.find(id, this.context.timeMs);
  }

  /** The leases that have not ended, by id, from the one after `after` on. */
  *list(after: LeaseId): Generator<Lease, void> {
    for (const lease of this.table.entries(after + 1)) {
      if (lease.endsMs > this.context.timeMs) {
        yield lease;
      }
    }
  }

  /** Returns why these distinct keys cannot be attached to a lease, or null. */
  attachRefusal(id: LeaseId, keys: readonly string[]): Result<'leaseNotFound' | 'leaseFull'> | null {
    if (this.find(id) === undefined) {
      return { kind: 'leaseNotFound' };
    }
    return this.keyspace.hasLeaseCapacity(id, keys) ? null : { kind: 'leaseFull' };
  }

  grant(mutation: Mutation, { id, ttlMs }: Step<'grant'>, rulesHash: number): GrowthResultOf<Step<'grant'>> {
    const refusal = this.quota.coordinationRefusal(leaseCost);
    if (refusal !== null || this.table.size >= leasesMax) {
      return refusal ?? { kind: 'leaseTableFull' };
    }
    let lease = id;
    while (this.table.has(lease)) {
      lease = (lease % Number.MAX_SAFE_INTEGER) + 1;
    }
    const endsMs = mutation.timeMs + ttlMs;
    this.table.set({ id: lease, ttlMs, endsMs, owner: mutation.tokenName, isForLock: false, rulesHash });
    return { kind: 'leased', revision: this.keyspace.revision, lease, ttlMs };
  }

  /** The result of a retried `grant`: the lease of the first attempt, unless it has ended. */
  resumeGrant(id: LeaseId): ResultOf<Step<'grant'>> {
    const lease = this.find(id);
    return lease === undefined
      ? { kind: 'leaseNotFound' }
      : { kind: 'leased', revision: this.keyspace.revision, lease: id, ttlMs: lease.ttlMs };
  }

  /** Creates a lease that ends with its lock. The lock request has paid for it, and the id must be unused. */
  grantForLock(mutation: Mutation, { id, ttlMs, owner }: Pick<Lease, 'id' | 'ttlMs' | 'owner'>): void {
    this.table.set({ id, ttlMs, endsMs: mutation.timeMs + ttlMs, owner, isForLock: true, rulesHash: 0 });
  }

  /** Restarts the time of a lease. One without an owner belongs to the actor afterwards. @returns Its TTL; null if it has ended. */
  renew({ timeMs, tokenName }: Mutation, id: LeaseId, rulesHash: number): number | null {
    const lease = this.find(id);
    if (lease === undefined) {
      return null;
    }
    this.table.set({ ...lease, owner: lease.owner || tokenName, endsMs: timeMs + lease.ttlMs, rulesHash });
    return lease.ttlMs;
  }

  forgetRules(lease: Lease): void {
    this.table.set({ ...lease, rulesHash: 0 });
  }

  revoke(mutation: Mutation, id: LeaseId): ResultOf<Step<'revoke'>> {
    if (this.find(id) === undefined) {
      return { kind: 'leaseNotFound' };
    }
    mutation.setDeletionReason('revoked');
    const deleted = this.end(mutation, id);
    return { kind: 'deleted', revision: this.keyspace.revision, deleted };
  }

  /** Deletes a batch of the leases and keys whose time is over. A lease loses all its keys at once. @returns Whether some are left. */
  expire(mutation: Mutation): boolean {
    const isOver = (endsMs: number): boolean => endsMs <= mutation.timeMs;
    mutation.setDeletionReason('expired');
    let deleted = 0;
    let left = this.context.level >= batchLimitsLevel ? expiredLeasesMax : Infinity;
    for (; left > 0 && deleted < expiredKeysMax && isOver(this.nextExpiryMs); left -= 1) {
      deleted += this.end(mutation, this.table.first?.id ?? 0);
    }
    if (deleted < expiredKeysMax) {
      mutation.deleteExpired(expiredKeysMax - deleted);
    }
    return isOver(this.nextExpiryMs) || isOver(this.keyspace.nextExpiryMs);
  }

  /** Removes a lease and deletes its keys, which may be deferred. @returns Their number. */
  end(mutation: Mutation, id: LeaseId): number {
    this.table.delete(id);
    return mutation.deleteKeysInSteps(this.keyspace.leasedKeysToDelete(id));
  }

  /** Like {@link end} without deferring, for a command that writes `keptKey` next. */
  endNow(mutation: Mutation, id: LeaseId, keptKey: string): void {
    this.table.delete(id);
    mutation.deleteKeys(this.keyspace.leasedKeysToDelete(id).without(keptKey));
  }

  /** Removes all leases, after their keys were replaced. */
  clear(): void {
    this.table = new LeaseTable();
  }

  /** The leases by id: id u53, ttlMs u53, end u53, owner text, flags u8, and if flagged rulesHash u53. None below {@link leaseLevel}. */
  freeze(): SnapshotRecords<Lease> {
    return { items: this.context.level >= leaseLevel ? this.table.freeze() : [], write: writeLease };
  }

  /** @throws MalformedBytesError. */
  load(page: ByteReader): void {
    const lease = readLease(page);
    requireIntact(lease.rulesHash === 0 || this.context.level >= checkedRenewalLevel, 'a lease is above its level');
    requireIntact(this.context.level >= leaseLevel && lease.id > this.lastLoadedId, 'a lease is out of place');
    this.lastLoadedId = lease.id;
    this.table.set(lease);
  }
}

function writeLease(page: ByteWriter, { id, ttlMs, endsMs, owner, isForLock, rulesHash }: Lease): void {
  page.u53(id).u53(ttlMs).u53(endsMs).text(owner);
  const flags = isForLock ? leaseFlags.isForLock : 0;
  if (rulesHash === 0) {
    page.u8(flags);
  } else {
    page.u8(flags | leaseFlags.hasRulesHash).u53(rulesHash);
  }
}

function readLease(page: ByteReader): Lease {
  const [id, ttlMs, endsMs, owner, flags] = [page.u53(), page.u53(), page.u53(), page.text(), page.u8()];
  requireIntact(flags <= (leaseFlags.isForLock | leaseFlags.hasRulesHash), 'a lease has an unknown flag');
  const rulesHash = (flags & leaseFlags.hasRulesHash) === 0 ? 0 : page.u53();
  return { id, ttlMs, endsMs, owner, isForLock: (flags & leaseFlags.isForLock) !== 0, rulesHash };
}
