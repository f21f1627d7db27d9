import type { RecordExtra } from './key-record.js';
import { compareUnits, SortedTree } from './sorted-tree.js';

interface Expiry {
  readonly expiresMs: number;
  /** See key-order.ts. */
  readonly form: string;
}

/**
 * The keys that do not stay for good: by lease, and by the time at which they expire. It follows from the records of a map,
 * so no snapshot has it.
 */
export class KeyLifetimes {
  private readonly byLease = new Map<number, Set<string>>();
  private readonly byExpiry = new SortedTree<Expiry, undefined>(undefined, compareExpiries);

  add(form: string, { lease, expiresMs }: RecordExtra): void {
    if (lease !== null) {
      const forms = this.byLease.get(lease);
      if (forms === undefined) {
        this.byLease.set(lease, new Set([form]));
      } else {
        forms.add(form);
      }
    }
    if (expiresMs !== null) {
      this.byExpiry.set({ expiresMs, form }, undefined);
    }
  }

  delete(form: string, { lease, expiresMs }: RecordExtra): void {
    if (lease !== null) {
      const forms = this.byLease.get(lease);
      forms?.delete(form);
      if (forms?.size === 0) {
        this.byLease.delete(lease);
      }
    }
    if (expiresMs !== null) {
      this.byExpiry.delete({ expiresMs, form });
    }
  }

  /** The forms of the keys with a lease, sorted: a node that loaded a snapshot has added them in another order. */
  withLease(lease: number): readonly string[] {
    return this.inInsertionOrder(lease).sort(compareUnits);
  }

  /** The forms of the keys with a lease, in the order in which this node added them. */
  inInsertionOrder(lease: number): string[] {
    return [...(this.byLease.get(lease) ?? none)];
  }

  /** How many keys a lease would have with these distinct forms added. */
  countWith(lease: number, added: readonly string[]): number {
    const forms = this.byLease.get(lease) ?? none;
    return forms.size + added.filter((form) => !forms.has(form)).length;
  }

  /** When the next key expires, in milliseconds of the log; null if none does. */
  get nextMs(): number | null {
    return this.byExpiry.minKey()?.expiresMs ?? null;
  }

  /** The forms of the keys that have expired at `nowMs`, the earliest first. */
  expired(nowMs: number, countMax: number): string[] {
    const forms: string[] = [];
    for (const { expiresMs, form } of this.byExpiry.keys()) {
      if (expiresMs > nowMs || forms.length === countMax) {
        break;
      }
      forms.push(form);
    }
    return forms;
  }
}

const none: ReadonlySet<string> = new Set();

function compareExpiries(left: Expiry, right: Expiry): number {
  return left.expiresMs - right.expiresMs || compareUnits(left.form, right.form);
}
