import { firstForm } from './folder-listing.js';
import type { ErasedKeys } from './history/erased-keys.js';
import { rangeOf } from './key-view.js';
import { toOrderedForm } from './records/key-order.js';

/** What a read covers: one key, a page of a listing, or the keys that a function accepts. */
export type KeyScope =
  | { readonly key: string }
  | {
      readonly prefix: string;
      readonly after?: string | null;
      readonly delimiter?: string;
      readonly markErased?: boolean;
    }
  | { readonly covers: (key: string) => boolean };

/** Where the history of some keys begins. */
export interface Horizon {
  /** The oldest revision at which all of them can be read. */
  readonly oldest: number;
  /** The key whose erase is the reason; missing if the whole history begins there. */
  readonly erasedKey?: string;
}

/** The horizon that erases have given some keys, if it is after `revision`; otherwise null. A page that marks erased keys has none. */
export function erasedHorizonAfter(erased: ErasedKeys, revision: number, scope: KeyScope): Horizon | null {
  if ('markErased' in scope && scope.markErased === true) {
    return null;
  }
  const found =
    'key' in scope
      ? erased.get(scope.key)
      : erased.unknownAt(revision, 'covers' in scope ? scope.covers : coverOf(scope));
  return found !== undefined && revision < found.oldest ? { oldest: found.oldest, erasedKey: found.key } : null;
}

/** Accepts the keys that a page of a listing, or one after it, can depend on. */
function coverOf({
  prefix,
  after = null,
  delimiter = '',
}: Extract<KeyScope, { prefix: string }>): (key: string) => boolean {
  const from = delimiter === '' ? rangeOf({ prefix, after }).from : firstForm({ prefix, after, delimiter });
  return (key) => from !== null && key.startsWith(prefix) && toOrderedForm(key) >= from;
}
