import { textBytes } from '../../lib/bytes.js';
import type { RangeItem, RangeRequest, RangeResult, StoredValue } from '../commands/results.js';
import { endOfPrefix, fromOrderedForm, successorOf, toOrderedForm } from './records/key-order.js';
import type { FormRange } from './records/key-order.js';

/** Most keys that one page skips because they do not exist in its view. This takes about 20 ms. */
const skippedPerPageMax = 50_000;

/** A skipped key counts once for each this many characters. */
const countedLength = 20;

/** The form of a key (see key-order.ts), and its value unless the key does not exist in the view. */
export type ScannedKey = readonly [form: string, stored: StoredValue | undefined];

/** The keys at one moment: now, at a past revision, or within a transaction. Values are views, valid until the next change. */
export abstract class KeyView {
  abstract get(key: string): StoredValue | undefined;

  /** Yields every key of the range in order. It may also yield keys that do not exist, so that callers can bound their work. */
  abstract scan(range: FormRange): Iterable<ScannedKey>;

  /** A page of the keys with a prefix. It ends early after many skipped keys; `next` is then a key that does not exist. */
  list(request: RangeRequest): RangeResult {
    const { limit, bytesMax = Infinity, keysOnly = false } = request;
    const items: RangeItem[] = [];
    let bytes = 0;
    let skipped = 0;
    for (const [form, stored] of this.scan(rangeOf(request))) {
      const key = fromOrderedForm(form);
      if (stored === undefined) {
        skipped += Math.ceil(form.length / countedLength);
        if (skipped >= skippedPerPageMax) {
          return { items, next: key };
        }
        continue;
      }
      bytes += textBytes(key) + (keysOnly ? 0 : stored.value.length);
      if (items.length >= limit || (items.length > 0 && bytes > bytesMax)) {
        return { items, next: items.at(-1)?.key ?? null };
      }
      items.push({ key, ...stored });
    }
    return { items, next: null };
  }
}

/** The keys with a prefix that follow `after`. */
export function rangeOf({ prefix, after }: Pick<RangeRequest, 'prefix' | 'after'>): FormRange {
  const [prefixForm, afterForm] = [toOrderedForm(prefix), toOrderedForm(after ?? '')];
  return { from: afterForm < prefixForm ? prefixForm : successorOf(afterForm), until: endOfPrefix(prefixForm) };
}
