import { isConcealed } from '../../../../src/api/concealed.js';
import { decodePointerSegment } from '../../../../src/api/json-pointer.js';
import type { JsonSchema } from '../../../../src/api/schemas.js';
import { isPlainObject } from '../values/deep-copy.js';

type Keywords = Record<string, unknown>;

type Conversion = (options: { readonly target: 'draft-2020-12'; readonly libraryOptions?: Keywords }) => Keywords;

/** A schema that converts itself to JSON Schema, as those of Zod 4.2 and later do: https://standardschema.dev/json-schema */
export interface PublishableSchema {
  readonly '~standard': {
    readonly jsonSchema: {
      readonly input: Conversion;
      readonly output?: Conversion;
    };
  };
}

/** The part of Zod's interface for libraries that {@link loosen} reads. */
interface ZodNode {
  readonly _zod: {
    readonly def: {
      readonly type?: string;
      readonly check?: string;
      readonly format?: string;
      readonly shape?: Readonly<Record<string, ZodNode>>;
      readonly coerce?: boolean;
      readonly pattern?: RegExp;
      readonly in?: ZodNode;
      readonly checks?: readonly ZodNode[];
    };
  };
}

interface ConvertedNode {
  readonly zodSchema: ZodNode;
  readonly jsonSchema: Keywords;
}

const target = 'draft-2020-12';

/** Keywords with subschemas: by name, for the same value or its members, and for parts that cannot be keys of their own. */
const namedKeywords = ['properties', 'patternProperties', '$defs'];
const treeKeywords = ['additionalProperties', 'allOf', 'anyOf', 'oneOf'];
const valueKeywords = ['items', 'prefixItems', 'propertyNames'];

/** Lookaround, backreferences, long names of Unicode properties, and counts that may multiply to more than 1,000. */
const beyondRe2 = /\(\?<?[=!]|\\[1-9k]|\\[pP]\{[^}]{3}|\{(?:\d+,)?\d{4}|\}.*\)\{(?:\d+,)?\d{2}/;

/**
 * The nested JSON Schema for a tree of configuration. It leaves out what the store cannot decide for one key, so that it refuses no
 * value that the application accepts.
 */
export function folderSchema(schema: PublishableSchema): JsonSchema {
  const libraryOptions = { unrepresentable: 'any', override: loosen };
  return relaxed(converterOf(schema).input({ target, libraryOptions }), true) as JsonSchema;
}

/** The JSON Schema for a whole document. It also refuses missing names, and those that the application would ignore. */
export function documentSchema(schema: PublishableSchema): JsonSchema {
  const converter = converterOf(schema);
  const override = (node: ConvertedNode): void => {
    loosen(node);
    close(node);
  };
  const converted = converter.input({ target, libraryOptions: { unrepresentable: 'any', override } });
  const published = relaxed(converted, false) as Keywords;
  openIntersections(published);
  // The keyword may be in a part that was left out, such as the inside of a `catch` or the end of a `pipe`.
  const whole = { target, libraryOptions: { unrepresentable: 'any' } } as const;
  const hasLostMark = !isConcealed(published) && isConcealed([converter.input(whole), converter.output?.(whole)]);
  return hasLostMark ? { ...published, writeOnly: true } : published;
}

function converterOf(schema: PublishableSchema): PublishableSchema['~standard']['jsonSchema'] {
  const converter = (schema as Partial<PublishableSchema> | undefined)?.['~standard']?.jsonSchema;
  if (converter === undefined) {
    throw new TypeError('publishSchema takes a schema of Zod 4.2 or later. For a JSON Schema, use putSchema.');
  }
  return converter;
}

/** Records and loose objects have `additionalProperties` already, or no `properties`. */
function close({ zodSchema, jsonSchema }: ConvertedNode): void {
  if (zodSchema._zod.def.type === 'object' && 'properties' in jsonSchema) {
    jsonSchema.additionalProperties ??= false;
  }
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

/** Zod refers only to the root and its `$defs`. */
function referenced(reference: string, root: Keywords): unknown {
  const name = decodePointerSegment(reference.slice('#/$defs/'.length));
  return reference === '#' ? root : (root.$defs as Keywords | undefined)?.[name];
}

/** Zod describes a value after it was coerced or trimmed, a pattern without its flags, and IPv6 more narrowly than it checks. */
function loosen({ zodSchema, jsonSchema }: ConvertedNode): void {
  const { type, format, shape, coerce, in: input, checks = [] } = zodSchema._zod.def;
  const takesAnyType = coerce === true || type === 'catch' || input?._zod.def.type === 'transform';
  const isInexact =
    format?.endsWith('v6') === true ||
    checks.some(({ _zod: { def } }) => def.check === 'overwrite' || /[ims]/.test(def.pattern?.flags ?? ''));
  jsonSchema.required &&= (jsonSchema.required as string[]).filter((name) => shape?.[name]?._zod.def.type !== 'catch');
  for (const keyword of Object.keys(jsonSchema).filter((name) => name !== 'writeOnly')) {
    if (takesAnyType || (isInexact && keyword !== 'type')) {
      Reflect.deleteProperty(jsonSchema, keyword);
    }
  }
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
