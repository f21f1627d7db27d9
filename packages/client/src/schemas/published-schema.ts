import { isConcealed } from '../../../../src/shared/protocol/concealed.js';
import type { JsonSchema } from '../../../../src/shared/protocol/schemas.js';
import { isPlainObject } from '../values/deep-copy.js';
import { beyondRe2, convert, namedKeywords, referenced, treeKeywords, valueKeywords } from './conversion.js';
import type { Keywords, PublishableSchema } from './conversion.js';
import { close, loosen } from './zod-nodes.js';

/**
 * The nested JSON Schema for a tree of configuration. It leaves out what the store cannot decide for one key, so that it refuses no
 * value that the application accepts.
 */
export function folderSchema(schema: PublishableSchema): JsonSchema {
  return relaxed(convert(schema, 'input', [loosen]), true) as JsonSchema;
}

/** The JSON Schema for a whole document. It also refuses missing names, and those that the application would ignore. */
export function documentSchema(schema: PublishableSchema): JsonSchema {
  const published = relaxed(convert(schema, 'input', [loosen, close]), false) as Keywords;
  openIntersections(published);
  // The keyword may be in a part that was left out, such as the inside of a `catch` or the end of a `pipe`.
  const hasLostMark = !isConcealed(published) && isConcealed([convert(schema, 'input'), convert(schema, 'output')]);
  return hasLostMark ? { ...published, writeOnly: true } : published;
}

/** Closed members of an `allOf` would refuse each other's names, at every depth. */
function openIntersections(root: Keywords): void {
  const members = reachable([root], root).flatMap(({ allOf = [] }) => allOf);
  for (const part of reachable(members, root)) {
    if (part.additionalProperties === false) {
      delete part.additionalProperties;
    }
  }
}

/** These schemas, and all that they contain or refer to. */
function reachable(schemas: readonly unknown[], root: Keywords): Keywords[] {
  const found = new Set(schemas.filter(isPlainObject));
  // The loop also visits what it adds.
  for (const schema of found) {
    const parts = [
      ...namedKeywords.flatMap((keyword) => Object.values((schema[keyword] ?? {}) as Keywords)),
      ...[...treeKeywords, ...valueKeywords].flatMap((keyword) => schema[keyword]),
      typeof schema.$ref === 'string' ? referenced(schema.$ref, root) : null,
    ];
    parts.filter(isPlainObject).forEach((part) => found.add(part));
  }
  return [...found];
}

/** @param isFolder - An object here may consist of several keys, which are written one at a time. */
function relaxed(schema: unknown, isFolder: boolean): unknown {
  if (Array.isArray(schema)) {
    return schema.map((each) => relaxed(each, isFolder));
  }
  if (typeof schema !== 'object' || schema === null) {
    return schema;
  }
  const kept = Object.entries(schema as Keywords).filter(([keyword, value]) =>
    keyword === 'pattern'
      ? !beyondRe2.test(String(value))
      : !(isFolder && ['required', 'minProperties'].includes(keyword)),
  );
  // Relaxed alternatives may overlap.
  return Object.fromEntries(
    kept.map(([keyword, value]) => [keyword === 'oneOf' ? 'anyOf' : keyword, relaxedKeyword(keyword, value, isFolder)]),
  );
}

function relaxedKeyword(keyword: string, value: unknown, isFolder: boolean): unknown {
  if (namedKeywords.includes(keyword)) {
    const named = Object.entries(value as Keywords).filter(
      ([name]) => keyword !== 'patternProperties' || !beyondRe2.test(name),
    );
    return Object.fromEntries(named.map(([name, each]) => [name, relaxed(each, isFolder)]));
  }
  if (treeKeywords.includes(keyword)) {
    return relaxed(value, isFolder);
  }
  return valueKeywords.includes(keyword) ? relaxed(value, false) : value;
}
