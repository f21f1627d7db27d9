import { textBytes } from '../../lib/bytes.js';
import type { RangeItem, RangeRequest, RangeResult } from '../commands/results.js';

/** What limits a page. */
type PageLimits = Pick<RangeRequest, 'limit' | 'bytesMax' | 'keysOnly'>;

/**
 * Takes items from the front until the page is full.
 *
 * @param items - In byte order of the keys. A text instead of an item ends the page: more keys may follow after it.
 */
export function pageOf(
  items: Iterable<RangeItem | string>,
  { limit, bytesMax = Infinity, keysOnly = false }: PageLimits,
): RangeResult {
  const page: RangeItem[] = [];
  let bytes = 0;
  for (const item of items) {
    if (typeof item === 'string') {
      return { items: page, next: item };
    }
    bytes += textBytes(item.key) + (keysOnly ? 0 : item.value.length);
    if (page.length >= limit || (page.length > 0 && bytes > bytesMax)) {
      return { items: page, next: page.at(-1)?.key ?? null };
    }
    page.push(item);
  }
  return { items: page, next: null };
}
