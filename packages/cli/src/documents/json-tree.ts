import { parseTree } from 'jsonc-parser';
import type { Node } from 'jsonc-parser';

/** JSON that keeps every name, the order of members and the digits of numbers. A scalar is its JSON text. */
export type JsonTree = string | JsonTree[] | Map<string, JsonTree>;

/** @param json - Valid JSON. Of duplicate members the last one counts, as in `JSON.parse`. */
export function treeOf(json: string): JsonTree {
  const convert = ({ type, offset, length, children = [] }: Node): JsonTree => {
    if (type === 'object') {
      const members = children.map((member) => member.children as [Node, Node]);
      return new Map(members.map(([name, value]) => [name.value as string, convert(value)]));
    }
    return type === 'array' ? children.map(convert) : json.slice(offset, offset + length);
  };
  const root = parseTree(json);
  return root === undefined ? 'null' : convert(root);
}

/** @param lineBreak - `\n` indents the text. By default it has no whitespace. */
export function jsonOf(tree: JsonTree, lineBreak = ''): string {
  if (typeof tree === 'string') {
    return tree;
  }
  const [inner, colon] = lineBreak === '' ? ['', ':'] : [`${lineBreak}  `, ': '];
  const parts = Array.isArray(tree)
    ? tree.map((element) => jsonOf(element, inner))
    : Array.from(tree, ([name, member]) => JSON.stringify(name) + colon + jsonOf(member, inner));
  const body = parts.length === 0 ? '' : inner + parts.join(`,${inner}`) + lineBreak;
  return Array.isArray(tree) ? `[${body}]` : `{${body}}`;
}

/** JSON Merge Patch (RFC 7396): objects merge, a null in `patch` deletes its member, and anything else replaces. */
export function merged(base: JsonTree | undefined, patch: JsonTree): JsonTree {
  if (!(patch instanceof Map)) {
    return patch;
  }
  const result = new Map(base instanceof Map ? base : []);
  for (const [name, member] of patch) {
    if (member === 'null') {
      result.delete(name);
    } else {
      result.set(name, merged(result.get(name), member));
    }
  }
  return result;
}
