import { decodePointerSegment, pointerOf } from '../../../../src/shared/protocol/json-pointer.js';
import type { JsonTree } from '../documents/json-tree.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';

/** Member names and array indexes. Empty for the whole document. */
export type Path = readonly string[];

/** Reads a JSON Pointer (RFC 6901) or a dotted path. The latter also finds existing names with dots, such as `server.port`. */
export function parsePath(text: string, document: JsonTree): Path {
  if (text === '' || text.startsWith('/')) {
    if (/~(?![01])/.test(text)) {
      throw new CommandFailure('In a JSON Pointer, write ~ as ~0, and a / in a name as ~1.', exitCodes.wrongUse);
    }
    return text.split('/').slice(1).map(decodePointerSegment);
  }
  const words = text.split('.');
  const path = valueAt(document, words) === undefined ? withDottedNames(document, words) : words;
  if (valueAt(document, path) === undefined && path.some((name) => /^$|\[\d*\]/.test(name))) {
    throw new CommandFailure('Write the path as db.hosts.0, or as the JSON Pointer /db/hosts/0.', exitCodes.wrongUse);
  }
  return path;
}

/** Dotted where that is unambiguous, and otherwise a JSON Pointer. */
export function pathText(path: Path): string {
  if (path.length === 0) {
    return 'the document';
  }
  return path.every((name) => /^[\p{L}\p{N}_$@-]+$/u.test(name)) ? path.join('.') : pointerOf(path);
}

export function valueAt(document: JsonTree, path: Path): JsonTree | undefined {
  return path.reduce<JsonTree | undefined>(childOf, document);
}

/** A copy with the value at the path. The index `-` appends. A missing or null parent becomes an array for it, and otherwise an object. */
export function withValue(document: JsonTree, path: Path, value: JsonTree): JsonTree {
  const replace = (tree: JsonTree | undefined, depth: number): JsonTree => {
    const name = path[depth];
    if (name === undefined) {
      return value;
    }
    const child = childOf(tree, name);
    if (tree === undefined || tree === 'null') {
      return replace(name === '-' ? [] : new Map(), depth);
    }
    if (tree instanceof Map) {
      return new Map(tree).set(name, replace(child, depth + 1));
    }
    if (Array.isArray(tree) && (child !== undefined || name === '-')) {
      return tree.toSpliced(name === '-' ? tree.length : Number(name), 1, replace(child, depth + 1));
    }
    const problem = Array.isArray(tree) ? 'has no such index. Append with the index -' : 'is not an object';
    throw new CommandFailure(
      `Cannot set ${pathText(path)}: ${pathText(path.slice(0, depth))} ${problem}.`,
      exitCodes.refused,
    );
  };
  return replace(document, 0);
}

/** Joins words to the longest name that exists at each level. */
function withDottedNames(tree: JsonTree, words: Path): Path {
  for (let count = words.length; count > 0; count -= 1) {
    const name = words.slice(0, count).join('.');
    const child = childOf(tree, name);
    if (child !== undefined) {
      return [name, ...withDottedNames(child, words.slice(count))];
    }
  }
  return words;
}

function childOf(tree: JsonTree | undefined, name: string): JsonTree | undefined {
  if (tree instanceof Map) {
    return tree.get(name);
  }
  return Array.isArray(tree) && /^(?:0|[1-9]\d*)$/.test(name) ? tree[Number(name)] : undefined;
}
