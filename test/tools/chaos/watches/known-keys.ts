import type { WatchedChange } from '../../../support/watch/events.js';
import { applicationPrefix } from '../availability/protocol.js';
import { nameOfValue } from '../workload/values.js';
import type { Item } from '../workload/reads.js';

/** A key as a reader knows it. Of the value it keeps the name. */
export interface KnownKey {
  readonly value: string;
  readonly createRevision: number;
  readonly modRevision: number;
  readonly version: number;
}

export type KnownItem = Item & { readonly createRevision: number };

/** What a reader knows of the keys: those that it began with, and every change after them. */
export class KnownKeys {
  private readonly keys = new Map<string, KnownKey>();

  constructor(items: readonly KnownItem[]) {
    for (const { key, ...item } of items) {
      this.keys.set(key, knownKey(item));
    }
  }

  /**
   * Takes a change, which must go on from what is known of the key: its version counts from the one before, or from 1 where
   * the key is new, and the former value is the one that was there.
   *
   * @returns What is wrong with it; null: nothing.
   */
  take(
    change: WatchedChange,
    { revision, hasPrevious }: { readonly revision: number; readonly hasPrevious: boolean },
  ): string | null {
    const { key } = change;
    const former = this.keys.get(key);
    if (change.type === 'delete') {
      this.keys.delete(key);
    } else {
      this.keys.set(key, knownKey(change));
    }
    const previous = typeof change.previous === 'string' ? nameOfValue(change.previous) : change.previous;
    const isPreviousRight = previous === (hasPrevious ? (former?.value ?? null) : undefined);
    return isPreviousRight && follows(change, former, revision)
      ? null
      : `${textOf(change)} of revision ${revision} follows ${JSON.stringify(former ?? 'no such key')}`;
  }

  /** What is known differently from `items`; null: nothing. */
  differenceFrom(items: readonly KnownItem[]): string | null {
    const expected = new KnownKeys(items).keys;
    for (const key of new Set([...expected.keys(), ...this.keys.keys()])) {
      const [known, right] = [this.keys.get(key), expected.get(key)].map((item) =>
        JSON.stringify(item ?? 'no such key'),
      );
      if (known !== right) {
        return `${key} is ${right ?? ''}, and the reader knows ${known ?? ''}`;
      }
    }
    return null;
  }
}

function follows(change: WatchedChange, former: KnownKey | undefined, revision: number): boolean {
  const { type, reason, createRevision, modRevision, version } = change;
  if (type === 'delete') {
    // Only the application has a lease.
    return former !== undefined && (reason === 'deleted' || change.key.startsWith(applicationPrefix));
  }
  const { createRevision: created, version: versions } = former ?? { createRevision: revision, version: 0 };
  return modRevision === revision && createRevision === created && version === versions + 1;
}

/** A change with the name of its value, for reports. */
function textOf({ type, key, value, version, previous }: WatchedChange): string {
  const short = (each: unknown): unknown => (typeof each === 'string' ? nameOfValue(each) : each);
  return JSON.stringify({ type, key, value: short(value), version, previous: short(previous) });
}

function knownKey(item: Partial<Omit<KnownKey, 'value'>> & { readonly value?: unknown }): KnownKey {
  const { value, createRevision = 0, modRevision = 0, version = 0 } = item;
  return { value: nameOfValue(String(value)), createRevision, modRevision, version };
}
