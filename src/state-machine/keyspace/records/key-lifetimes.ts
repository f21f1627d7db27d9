import { keysPerLeaseMax } from '../../commands/lifetimes.js';
import type { LeaseId, Lifetime } from '../../commands/lifetimes.js';
import type { RecordExtra } from './key-record.js';
import type { Slot } from './record-slab.js';
import { compareUnits } from '../../tables/sorted-tree.js';

/** Longer forms are kept, since decoding those of a full lease would stall the node. */
const decodedLengthMax = 100;

/** The keys of a map, by their forms (see key-order.ts). */
interface SlottedKeys {
  formOf(slot: Slot): string;
  slotOf(form: string): Slot | undefined;
  /** Whether the key of a slot has been deleted by prefix, and its record is not reclaimed yet. */
  isStale(slot: Slot): boolean;
}

/**
 * The keys of each lease. It follows from the records of a map, so no snapshot has it.
 *
 * It holds slots, because the garbage collector would visit each string. A stale slot stays in here, but no method shows it.
 */
export class KeyLifetimes {
  /** Each slot has its form if that is long. */
  private readonly byLease = new Map<LeaseId, Map<Slot, string | null>>();

  constructor(private readonly keys: SlottedKeys) {}

  add(slot: Slot, form: string, { lease }: Pick<RecordExtra, 'lease'>): void {
    if (lease !== null) {
      const slots = this.byLease.get(lease) ?? new Map<Slot, string | null>();
      this.byLease.set(lease, slots.set(slot, form.length > decodedLengthMax ? form : null));
    }
  }

  delete(slot: Slot, { lease }: Pick<RecordExtra, 'lease'>): void {
    if (lease !== null) {
      const slots = this.byLease.get(lease);
      slots?.delete(slot);
      if (slots?.size === 0) {
        this.byLease.delete(lease);
      }
    }
  }

  /** The forms of the keys with a lease, sorted: a node that loaded a snapshot has added them in another order. */
  withLease(lease: LeaseId): readonly string[] {
    return [...this.inInsertionOrder(lease)].sort(compareUnits);
  }

  /** The forms of the keys with a lease, in the order in which this node added them. */
  *inInsertionOrder(lease: LeaseId): Generator<string, void> {
    for (const [slot, form] of this.byLease.get(lease) ?? none) {
      if (!this.deleteIfStale(slot, lease)) {
        yield form ?? this.keys.formOf(slot);
      }
    }
  }

  /** Unlike the other methods, this includes stale entries. */
  entryCount(lease: LeaseId): number {
    return this.byLease.get(lease)?.size ?? 0;
  }

  /** Removes the stale entries of a lease. */
  prune(lease: LeaseId): void {
    for (const slot of (this.byLease.get(lease) ?? none).keys()) {
      this.deleteIfStale(slot, lease);
    }
  }

  /** Whether a lease stays within {@link keysPerLeaseMax} with these distinct forms added. */
  hasCapacityFor(lease: LeaseId, added: readonly string[]): boolean {
    if (added.length > keysPerLeaseMax) {
      return false;
    }
    const slots = this.byLease.get(lease) ?? none;
    let excess = slots.size + added.length - keysPerLeaseMax;
    if (excess > 0) {
      excess -= added.filter((form) => slots.has(this.keys.slotOf(form) ?? noSlot)).length;
    }
    for (const slot of slots.keys()) {
      if (excess <= 0) {
        break;
      }
      excess -= Number(this.deleteIfStale(slot, lease));
    }
    return excess <= 0;
  }

  /** @returns Whether the entry was stale. */
  private deleteIfStale(slot: Slot, lease: LeaseId): boolean {
    const isStale = this.keys.isStale(slot);
    if (isStale) {
      this.delete(slot, { lease });
    }
    return isStale;
  }
}

/** `ttlMs` is negative for a key that has expired and is not deleted yet, so that writing it again postpones nothing. */
export function lifetimeAt(extra: RecordExtra | null, timeMs: number): Lifetime | undefined {
  const { lease = null, expiresMs = null } = extra ?? {};
  if (lease !== null) {
    return { lease };
  }
  return expiresMs === null ? undefined : { ttlMs: expiresMs - timeMs };
}

const none: ReadonlyMap<Slot, string | null> = new Map();
const noSlot: Slot = -1;
