import type { QueueEntryId } from '../../state-machine/index.js';

/** The waiters of a node, in order of arrival and by place, and those of them that are due for a check. */
export class WaiterIndex<Waiter> {
  private readonly entries = new Map<Waiter, { readonly arrival: number; readonly placeKey: string }>();
  private readonly byPlace = new Map<string, Set<Waiter>>();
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
  set(waiter: Waiter, place: QueueEntryId): void {
    const placeKey = keyOf(place);
    this.leavePlace(waiter);
    this.arrivals += 1;
    this.entries.set(waiter, { arrival: this.arrivalOf(waiter), placeKey });
    this.byPlace.set(placeKey, (this.byPlace.get(placeKey) ?? new Set<Waiter>()).add(waiter));
  }

  delete(waiter: Waiter): void {
    this.leavePlace(waiter);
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
    for (const place of changed ?? []) {
      this.byPlace.get(keyOf(place))?.forEach((waiter) => this.due.add(waiter));
    }
    const due = [...(changed === null ? this : this.due)];
    this.due.clear();
    return due.sort((left, right) => this.arrivalOf(left) - this.arrivalOf(right));
  }

  private arrivalOf(waiter: Waiter): number {
    return this.entries.get(waiter)?.arrival ?? this.arrivals;
  }

  private leavePlace(waiter: Waiter): void {
    const placeKey = this.entries.get(waiter)?.placeKey ?? '';
    const waiters = this.byPlace.get(placeKey);
    if (waiters?.delete(waiter) === true && waiters.size === 0) {
      this.byPlace.delete(placeKey);
    }
  }
}

function keyOf({ name, lease }: QueueEntryId): string {
  return `${lease}/${name}`;
}
