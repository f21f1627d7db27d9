import type { QueueEntryId } from '../../commands/commands.js';
import type { LeaseId } from '../../commands/lifetimes.js';
import type { RecordExtra } from './key-record.js';
import { fromOrderedForm, toOrderedForm } from './key-order.js';
import { compareUnits, SortedTree } from '../../tables/sorted-tree.js';

/** Who holds a lock. */
export interface LockHolder {
  readonly key: string;
  readonly lease: LeaseId;
  readonly fence: number;
}

/**
 * Which key holds which lock. The key of a holder is the name of the lock, a slash and the lease. It follows from the records of
 * a map, so no snapshot has it, and no write under a lock searches a prefix.
 */
export class LockHolders {
  private readonly byName = new SortedTree<string, { readonly form: string; grantedMs: number | null }>(
    undefined,
    compareUnits,
  );
  /** Locks that lost their holder since they were taken last, and its lease. */
  private freed: QueueEntryId[] = [];

  add(form: string, { isHolder }: RecordExtra): void {
    if (isHolder === true) {
      this.byName.set(nameOf(form), { form, grantedMs: null });
    }
  }

  delete(form: string, { isHolder }: RecordExtra): void {
    if (isHolder === true && this.has(form)) {
      const name = nameOf(form);
      this.byName.delete(name);
      this.freed.push({ name: fromOrderedForm(name), lease: parseInt(form.slice(name.length + 1), 16) });
    }
  }

  isHolder(key: string): boolean {
    return this.has(toOrderedForm(key));
  }

  /** The key that holds a lock. */
  keyOf(name: string): string | undefined {
    const form = this.byName.get(toOrderedForm(name))?.form;
    return form === undefined ? undefined : fromOrderedForm(form);
  }

  /** @param key - Of the new holder. */
  recordGranted(key: string, timeMs: number): void {
    const holder = this.byName.get(nameOf(toOrderedForm(key)));
    if (holder !== undefined) {
      holder.grantedMs = timeMs;
    }
  }

  /** Null if the holder came from a snapshot. It differs between nodes, so no command may depend on it. */
  grantedMs(name: string): number | null {
    return this.byName.get(toOrderedForm(name))?.grantedMs ?? null;
  }

  /** The locks after `after`, in byte order, that a permission for `prefix` covers: `a/` covers the lock `a` too. */
  *names(range: Record<'prefix' | 'after', string>): Generator<string, void> {
    const [prefix, after] = [toOrderedForm(range.prefix), toOrderedForm(range.after)];
    const parent = prefix.slice(0, -1);
    if (prefix.endsWith('/') && parent > after && this.byName.has(parent)) {
      yield fromOrderedForm(parent);
    }
    for (const name of this.byName.keys(after > prefix ? after : prefix)) {
      if (!name.startsWith(prefix)) {
        return;
      }
      if (name !== after) {
        yield fromOrderedForm(name);
      }
    }
  }

  get hasFreed(): boolean {
    return this.freed.length > 0;
  }

  takeFreed(): readonly QueueEntryId[] {
    if (this.freed.length === 0) {
      return none;
    }
    const taken = this.freed;
    this.freed = [];
    return taken;
  }

  private has(form: string): boolean {
    return this.byName.get(nameOf(form))?.form === form;
  }
}

const none: readonly QueueEntryId[] = [];

/** The name of the lock in the form of its holder's key: a slash is itself in every form. */
function nameOf(form: string): string {
  return form.slice(0, form.lastIndexOf('/'));
}
