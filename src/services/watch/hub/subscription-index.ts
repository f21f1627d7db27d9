import type { Subscription } from './subscription.js';

/** Finds the subscribers of a key. Takes time in proportion to the different lengths of prefixes, not to the subscribers. */
export class SubscriptionIndex<Subscriber> {
  private readonly byKey = new Map<string, Set<Subscriber>>();
  private readonly byPrefix = new Map<string, Set<Subscriber>>();
  /** How many different prefixes have a length. */
  private readonly lengths = new Map<number, number>();

  add(subscriber: Subscriber, { keys, prefixes }: Pick<Subscription, 'keys' | 'prefixes'>): void {
    keys.forEach((key) => addTo(this.byKey, key, subscriber));
    for (const prefix of prefixes) {
      if (addTo(this.byPrefix, prefix, subscriber)) {
        this.lengths.set(prefix.length, (this.lengths.get(prefix.length) ?? 0) + 1);
      }
    }
  }

  delete(subscriber: Subscriber, { keys, prefixes }: Pick<Subscription, 'keys' | 'prefixes'>): void {
    keys.forEach((key) => deleteFrom(this.byKey, key, subscriber));
    for (const prefix of prefixes) {
      if (deleteFrom(this.byPrefix, prefix, subscriber)) {
        const count = (this.lengths.get(prefix.length) ?? 0) - 1;
        if (count > 0) {
          this.lengths.set(prefix.length, count);
        } else {
          this.lengths.delete(prefix.length);
        }
      }
    }
  }

  /**
   * Calls `each` for each subscriber of a key, more than once if several parts of its subscription match.
   *
   * @returns The number of lookups and calls.
   */
  forEach(key: string, each: (subscriber: Subscriber) => void): number {
    let steps = visit(this.byKey.get(key), each);
    for (const length of this.lengths.keys()) {
      steps += length <= key.length ? visit(this.byPrefix.get(key.slice(0, length)), each) : 1;
    }
    return steps;
  }
}

function visit<Subscriber>(found: ReadonlySet<Subscriber> | undefined, each: (subscriber: Subscriber) => void): number {
  found?.forEach(each);
  return 1 + (found?.size ?? 0);
}

/** @returns Whether it is the first subscriber of the text. */
function addTo<Subscriber>(map: Map<string, Set<Subscriber>>, text: string, subscriber: Subscriber): boolean {
  const known = map.get(text);
  if (known !== undefined) {
    known.add(subscriber);
    return false;
  }
  map.set(text, new Set([subscriber]));
  return true;
}

/** @returns Whether the text has no subscriber any more. */
function deleteFrom<Subscriber>(map: Map<string, Set<Subscriber>>, text: string, subscriber: Subscriber): boolean {
  const known = map.get(text);
  if (known?.delete(subscriber) !== true || known.size > 0) {
    return false;
  }
  map.delete(text);
  return true;
}
