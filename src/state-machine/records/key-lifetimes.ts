import { keysPerLeaseMax } from '../commands/lifetimes.js';
import type { LeaseId } from '../commands/lifetimes.js';
import type { RecordExtra } from './key-record.js';
import { compareUnits } from './sorted-tree.js';

/**
 * The keys of each lease, by their forms (see key-order.ts). It follows from the records of a map, so no snapshot has it.
 *
 * A key that was deleted by prefix stays in here until its record is reclaimed, but no method shows it.
 */
export class KeyLifetimes {
  private readonly byLease = new Map<LeaseId, Set<string>>();

  /** @param isStale - Whether a key that was added with a lease has been deleted by prefix since. */
  constructor(private readonly isStale: (form: string, lease: LeaseId) => boolean) {}

  add(form: string, { lease }: RecordExtra): void {
    if (lease === null) {
      return;
    }
    const forms = this.byLease.get(lease);
    if (forms === undefined) {
      this.byLease.set(lease, new Set([form]));
    } else {
      // A stale entry would keep its position in the insertion order.
      forms.delete(form);
      forms.add(form);
    }
  }

  delete(form: string, { lease }: Pick<RecordExtra, 'lease'>): void {
    if (lease !== null) {
      const forms = this.byLease.get(lease);
      forms?.delete(form);
      if (forms?.size === 0) {
        this.byLease.delete(lease);
      }
    }
  }

  /** @returns Whether the entry was stale. */
  deleteIfStale(form: string, lease: LeaseId): boolean {
    const isStale = this.isStale(form, lease);
    if (isStale) {
      this.delete(form, { lease });
    }
    return isStale;
  }

  /** The forms of the keys with a lease, sorted: a node that loaded a snapshot has added them in another order. */
  withLease(lease: LeaseId): readonly string[] {
    return [...this.inInsertionOrder(lease)].sort(compareUnits);
  }

  /** The forms of the keys with a lease, in the order in which this node added them. */
  *inInsertionOrder(lease: LeaseId): Generator<string, void> {
    for (const form of this.byLease.get(lease) ?? none) {
      if (!this.deleteIfStale(form, lease)) {
        yield form;
      }
    }
  }

  /** Unlike the other methods, this includes stale entries. */
  entryCount(lease: LeaseId): number {
    return this.byLease.get(lease)?.size ?? 0;
  }

  /** Whether a lease stays within {@link keysPerLeaseMax} with these distinct forms added. */
  hasRoomFor(lease: LeaseId, added: readonly string[]): boolean {
    if (added.length > keysPerLeaseMax) {
      return false;
    }
    const forms = this.byLease.get(lease) ?? none;
    const addedForms = new Set(added);
    let excess = forms.size + added.filter((form) => !forms.has(form)).length - keysPerLeaseMax;
    for (const form of forms) {
      if (excess <= 0) {
        break;
      }
      excess -= Number(this.deleteIfStale(form, lease) && !addedForms.has(form));
    }
    return excess <= 0;
  }
}

const none: ReadonlySet<string> = new Set();
