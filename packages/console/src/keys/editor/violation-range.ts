import { parseTree } from 'jsonc-parser';
import type { Node } from 'jsonc-parser';
import type { SchemaViolation } from 'raftdb-client';
import { decodePointerSegment } from '../../../../../src/shared/protocol/json-pointer.js';

export interface TextRange {
  readonly from: number;
  readonly until: number;
}

/**
 * Where a JSON text breaks its schema: an unknown name, a wrong value with its name, or the beginning of an object or array. If the
 * path or member is not in the text, as with a missing name, it is the closest part that is.
 */
export function violationRange(
  text: string,
  { path, member }: Pick<SchemaViolation, 'path' | 'member'>,
): TextRange | undefined {
  let node = parseTree(text);
  if (node === undefined) {
    return undefined;
  }
  for (const segment of path.split('/').slice(1)) {
    const child = childOf(node, decodePointerSegment(segment));
    if (child === undefined) {
      return rangeOf(node);
    }
    node = child;
  }
  const name = member === undefined ? undefined : childOf(node, member)?.parent?.children?.[0];
  return rangeOf(name ?? node);
}

/** Of duplicate members the last counts, as it does in validation. */
function childOf({ type, children = [] }: Node, name: string): Node | undefined {
  return type === 'array'
    ? children[Number(name)]
    : children.findLast((property) => property.children?.[0]?.value === name)?.children?.[1];
}

function rangeOf({ parent, offset, length, children }: Node): TextRange {
  return { from: parent?.type === 'property' ? parent.offset : offset, until: offset + (children ? 1 : length) };
}
