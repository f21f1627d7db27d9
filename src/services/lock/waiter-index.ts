import type { QueueEntryId } from '../../state-machine/index.js';

/** The waiters of a node, in order of arrival and by place, and those of them that are due for a check. */
export class WaiterIndex<Waiter> {
  private readonly entries = new Map<Waiter, { readonly arrival: number; readonly queueEntryKey: string }>();
  private readonly byQueueEntry = new Map<string, Set<Waiter>>();
  private readonly due = new Set<Waiter>();
  private arrivals = 0;

  get size(): number {
    return this.entries.size;
  }

  [Symbol.iterator](): Iterator<Waiter> {
    return this.entries.keys();
  }

  has(waiter: Waiter): boolean {
    return this.entries.has(waiter);
  }

  /** Adds a waiter, or moves it to another place. */
  set(waiter: Waiter, queueEntry: QueueEntryId): void {
    const queueEntryKey = keyOf(queueEntry);
    this.leaveQueueEntry(waiter);
    this.arrivals += 1;
    this.entries.set(waiter, { arrival: this.arrivalOf(waiter), queueEntryKey });
    this.byQueueEntry.set(queueEntryKey, (this.byQueueEntry.get(queueEntryKey) ?? new Set<Waiter>()).add(waiter));
  }

  delete(waiter: Waiter): void {
    this.leaveQueueEntry(waiter);
    this.entries.delete(waiter);
    this.due.delete(waiter);
  }

  /** Has the next {@link takeDue} return this waiter even if its place does not change. */
  markDue(waiter: Waiter): void {
    this.due.add(waiter);
  }

  /** The marked waiters and those at the changed places, in order of arrival. @param changed - Null: all places. */
  takeDue(changed: readonly QueueEntryId[] | null): readonly Waiter[] {
    if (this.size === 0 || (changed?.length === 0 && this.due.size === 0)) {
      return [];
    }
    for (const queueEntry of changed ?? []) {
      this.byQueueEntry.get(keyOf(queueEntry))?.forEach((waiter) => this.due.add(waiter));
    }
    const due = [...(changed === null ? this : this.due)];
    this.due.clear();
    return due.sort((left, right) => this.arrivalOf(left) - this.arrivalOf(right));
  }

  private arrivalOf(waiter: Waiter): number {
    return this.entries.get(waiter)?.arrival ?? this.arrivals;
  }

  private leaveQueueEntry(waiter: Waiter): void {
    const queueEntryKey = this.entries.get(waiter)?.queueEntryKey ?? '';
    const waiters = this.byQueueEntry.get(queueEntryKey);
    if (waiters?.delete(waiter) === true && waiters.size === 0) {
      this.byQueueEntry.delete(queueEntryKey);
    }
  }
}

function keyOf({ name, lease }: QueueEntryId): string {
  return `${lease}/${name}`;
}
