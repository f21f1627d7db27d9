import { textBytes } from '../../shared/lib/bytes.js';
import type { RangeItem, RangeRequest, RangeResult, StoredValue } from '../commands/results.js';
import { jsonLength } from '../json/value-json.js';
import { endOfPrefix, fromOrderedForm, successorOf, toOrderedForm } from './records/key-order.js';
import type { FormRange } from './records/key-order.js';

/** Most keys that a page visits once it has skipped one that does not exist in its view. This takes about 20 ms. */
const visitedPerPageMax = 50_000;

/** A skipped key counts once for each this many characters. */
const countedLength = 20;

/** The form of a key (see key-order.ts), and its value unless the key does not exist in the view. */
export type ScannedKey<Stored = StoredValue> = readonly [form: string, stored: Stored | undefined];

/** The keys at one moment: now, at a past revision, or within a transaction. Values are views, valid until the next change. */
export abstract class KeyView<Stored extends StoredValue = StoredValue> {
  abstract get(key: string): Stored | undefined;

  /** Yields every key of the range in order. It may also yield keys that do not exist, so that callers can bound their work. */
  abstract scan(range: FormRange): Iterable<ScannedKey<Stored>>;

  /** A page of the keys with a prefix. It ends early after many skipped keys; `next` may then be a key that does not exist. */
  list(request: RangeRequest): RangeResult {
    const items: RangeItem[] = [];
    return { items, next: this.visitPage(request, (item) => items.push(item)) };
  }

  /** Like {@link list} without keeping the items, which would outlive the young generation of the heap. @returns `next`. */
  visitPage(request: RangeRequest, visit: (item: RangeItem, stored: Stored) => void): string | null {
    const { limit, bytesMax = Infinity, keysOnly = false } = request;
    let last: string | null = null;
    let [count, bytes, skipped] = [0, 0, 0];
    for (const [form, stored] of this.scan(rangeOf(request))) {
      const key = fromOrderedForm(form);
      if (stored === undefined) {
        skipped += Math.ceil(form.length / countedLength);
      } else {
        const { value, isBytes, createRevision, modRevision, version } = stored;
        bytes += textBytes(key) + (keysOnly ? 0 : jsonLength(stored));
        if (count >= limit || (count > 0 && bytes > bytesMax)) {
          return last;
        }
        visit({ key, value, isBytes, createRevision, modRevision, version }, stored);
        last = key;
        count += 1;
      }
      if (skipped > 0 && skipped + count >= visitedPerPageMax) {
        return key;
      }
    }
    return null;
  }
}

/** The keys with a prefix that follow `after`. */
export function rangeOf({ prefix, after }: Pick<RangeRequest, 'prefix' | 'after'>): FormRange {
  const [prefixForm, afterForm] = [toOrderedForm(prefix), toOrderedForm(after ?? '')];
  return { from: afterForm < prefixForm ? prefixForm : successorOf(afterForm), until: endOfPrefix(prefixForm) };
}
