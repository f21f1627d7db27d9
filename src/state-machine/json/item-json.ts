import { leaseText } from '../commands/lifetimes.js';
import type { Lifetime } from '../commands/lifetimes.js';
import type { RangeItem, StoredValue } from '../commands/results.js';
import { encodingMember, valueJson } from './value-json.js';

/**
 * A key with its value and revisions as JSON, in parts.
 *
 * @param further - Members at the end, each after a comma.
 */
export function itemJson(item: RangeItem, keysOnly: boolean, further = ''): readonly (string | Uint8Array)[] {
  const name = itemStart(item.key);
  const revisions = `,${revisionsJson(item)}${further}}`;
  return keysOnly ? [name + revisions] : [`${name},"value":`, valueJson(item), encodingMember(item) + revisions];
}

/** The text with which the item of a key begins. */
export function itemStart(key: string): string {
  return `{"key":${JSON.stringify(key)}`;
}

/** Members of a JSON object. */
export function revisionsJson({ createRevision, modRevision, version }: StoredValue): string {
  return `"createRevision":${createRevision},"modRevision":${modRevision},"version":${version}`;
}

/** The member of an item that says when its key expires, after a comma; empty for a permanent key. */
export function lifetimeJson(lifetime: Lifetime | null): string {
  if (lifetime === null) {
    return '';
  }
  return 'lease' in lifetime ? `,"lease":"${leaseText(lifetime.lease)}"` : `,"remainingMs":${lifetime.ttlMs}`;
}

/** The members of an increment's result besides its revision, each after a comma. */
export function sumJson(sum: number, remainingMs: number | undefined): string {
  return `,"value":${sum}${remainingMs === undefined ? '' : lifetimeJson({ ttlMs: remainingMs })}`;
}
