import type { RangeItem, StoredValue } from '../commands/results.js';
import { encodingMember, valueJson } from './value-json.js';

/**
 * A key with its value and revisions as JSON, in parts.
 *
 * @param further - Members at the end, each after a comma.
 */
export function itemJson(item: RangeItem, keysOnly: boolean, further = ''): readonly (string | Uint8Array)[] {
  const name = `{"key":${JSON.stringify(item.key)}`;
  const revisions = `,${revisionsJson(item)}${further}}`;
  return keysOnly ? [name + revisions] : [`${name},"value":`, valueJson(item), encodingMember(item) + revisions];
}

/** Members of a JSON object. */
export function revisionsJson({ createRevision, modRevision, version }: StoredValue): string {
  return `"createRevision":${createRevision},"modRevision":${modRevision},"version":${version}`;
}
