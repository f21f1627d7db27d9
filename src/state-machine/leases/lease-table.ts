import type { LeaseId } from '../commands/lifetimes.js';
import { repeatable } from '../tables/snapshot-records.js';
import { SortedTree } from '../tables/sorted-tree.js';
import { Checksum, EntryHasher } from '../tables/state-checksum.js';
import type { Hash64 } from '../tables/state-checksum.js';

/** Distinguishes the hash of a lease from those of the other parts of the state. */
const hashDomain = 7;

/** Most leases of a cluster. They take about 200 bytes each. */
export const leasesMax = 1_000_000;

export interface Lease {
  readonly id: LeaseId;
  /** Its whole time, in milliseconds. */
  readonly ttlMs: number;
  /** When it ends, in milliseconds of the log. */
  readonly endsMs: number;
  /** Name of the token that asked for it; empty if it is not known. */
  readonly owner: string;
  /** Whether it was made with a lock, and ends with it. */
  readonly isForLock: boolean;
  /**
   * The hash of the rules under which it was last granted or renewed; 0 if no rules were checked. It records rules
   * instead of a token, because a JWT can come under another token without a change to either.
   */
  readonly rulesHash: number;
}

/** The leases, by id and by their end. */
export class LeaseTable {
  private readonly byId = new SortedTree<LeaseId, Lease>(undefined, compareIds);
  private readonly byEnd = new SortedTree<Lease, undefined>(undefined, compareEnds);
  private readonly sum = new Checksum();

  /** All leases by id, unaffected by later changes. Takes constant time. */
  freeze(): Iterable<Lease> {
    const byId = this.byId.clone();
    return repeatable(() => byId.values());
  }

  get size(): number {
    return this.byId.size;
  }

  /** Covers all leases with every field. */
  get checksum(): Hash64 {
    return this.sum.value();
  }

  /** The lease, unless its time is over at `nowMs`. */
  find(id: LeaseId, nowMs: number): Lease | undefined {
    const lease = this.byId.get(id);
    return lease === undefined || lease.endsMs <= nowMs ? undefined : lease;
  }

  /** Whether there is such a lease, also if its time is over. */
  has(id: LeaseId): boolean {
    return this.byId.has(id);
  }

  /** Adds a lease, or replaces the one with its id. */
  set(lease: Lease): void {
    const before = this.byId.get(lease.id);
    if (before !== undefined) {
      this.byEnd.delete(before);
      this.sum.subtract(hashLease(before));
    }
    this.byId.set(lease.id, lease);
    this.byEnd.set(lease, undefined);
    this.sum.add(hashLease(lease));
  }

  delete(id: LeaseId): void {
    const lease = this.byId.get(id);
    if (lease !== undefined) {
      this.byId.delete(id);
      this.byEnd.delete(lease);
      this.sum.subtract(hashLease(lease));
    }
  }

  /** The lease that ends next. */
  get first(): Lease | undefined {
    return this.byEnd.minKey();
  }

  /** All leases with at least this id, by id. */
  entries(first: LeaseId): IterableIterator<Lease> {
    return this.byId.values(first);
  }
}

/** The comparison that trees have by default also takes other types, and is slower. */
function compareIds(left: LeaseId, right: LeaseId): number {
  return left - right;
}

function compareEnds(left: Lease, right: Lease): number {
  return left.endsMs - right.endsMs || left.id - right.id;
}

function hashLease({ id, ttlMs, endsMs, owner, isForLock, rulesHash }: Lease): Hash64 {
  const hasher = new EntryHasher(hashDomain).number(id).number(ttlMs).number(endsMs).text(owner);
  hasher.number(isForLock ? 1 : 0);
  return (rulesHash === 0 ? hasher : hasher.number(rulesHash)).finish();
}
