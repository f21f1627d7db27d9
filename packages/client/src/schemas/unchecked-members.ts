import { isPlainObject } from '../values/deep-copy.js';
import { beyondRe2, convert, referenced } from './conversion.js';
import type { Keywords, PublishableSchema } from './conversion.js';
import { hasUncheckedRule, loosen } from './zod-nodes.js';
import type { ConvertedNode } from './zod-nodes.js';

/** A keyword for this file alone. Zod copies it to every place where the marked part is used. */
const mark = 'x-unchecked';

type Path = readonly string[];

/** A warning that names each member in which the store accepts values that the application rejects; none if there is no such member. */
export function uncheckedWarnings(name: string, schema: PublishableSchema): string[] {
  const paths = uncheckedPaths(convert(schema, 'input', [loosen, markUnchecked]));
  const members = new Set(paths.map((path) => (path.length === 0 ? 'the top level' : JSON.stringify(path.join('.')))));
  if (members.size === 0) {
    return [];
  }
  return [
    `In ${JSON.stringify(name)}, the store cannot check all rules for ${[...members].join(', ')}. If an edit breaks one, it is stored, but replicas keep their previous values until it is corrected.`,
  ];
}

function markUnchecked(node: ConvertedNode): void {
  if (hasUncheckedRule(node)) {
    node.jsonSchema[mark] = true;
  }
}

/** A recursive definition is followed only at its first use, since the paths through several of them grow factorially. */
function uncheckedPaths(root: Keywords): Path[] {
  const recursive = new Set<unknown>();
  const visit = (schema: unknown, path: Path, ancestors: readonly unknown[]): Path[] => {
    if (ancestors.includes(schema)) {
      ancestors.slice(ancestors.indexOf(schema)).forEach((each) => recursive.add(each));
    }
    if (!isPlainObject(schema) || recursive.has(schema)) {
      return [];
    }
    const below = partsOf(schema, root).flatMap(([names, part]) =>
      visit(part, [...path, ...names], [...ancestors, schema]),
    );
    return isUnchecked(schema) ? [path, ...below] : below;
  };
  return visit(root, [], []);
}

/** The subschemas, each with the path from this value to its own. `*` stands for any element or member. */
function partsOf(schema: Keywords, root: Keywords): (readonly [Path, unknown])[] {
  const { properties = {}, prefixItems = [], patternProperties = {}, $ref } = schema;
  const named = Object.entries({ ...(properties as Keywords), ...(prefixItems as Keywords) });
  const any = [schema.items, schema.additionalProperties, ...Object.values(patternProperties as Keywords)];
  const target = typeof $ref === 'string' ? referenced($ref, root) : null;
  const same = [schema.allOf, schema.anyOf, schema.oneOf, schema.propertyNames, target].flat();
  return [
    ...named.map(([name, part]) => [[name], part] as const),
    ...any.map((part) => [['*'], part] as const),
    ...same.map((part) => [[], part] as const),
  ];
}

function isUnchecked(schema: Keywords): boolean {
  const patterns = [schema.pattern, ...Object.keys(schema.patternProperties ?? {})];
  return mark in schema || patterns.some((pattern) => typeof pattern === 'string' && beyondRe2.test(pattern));
}
