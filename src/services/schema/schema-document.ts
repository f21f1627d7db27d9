import { unescape } from 'node:querystring';
import { decodePointerSegment } from '../../shared/protocol/json-pointer.js';

export type Keywords = Record<string, unknown>;

/** The members of ES2026 that the type library lacks. */
export type JsonWithRawText = JSON & { rawJSON(text: string): unknown; isRawJSON(value: unknown): boolean };

/** Keywords whose value has a subschema for each name. */
const namedKeywords = ['properties', 'patternProperties', 'dependencies', 'dependentSchemas', 'definitions', '$defs'];

const subschemaKeywords = [
  ...namedKeywords,
  ...['allOf', 'anyOf', 'oneOf', 'not', 'if', 'then', 'else', 'contentSchema'],
  ...['additionalProperties', 'unevaluatedProperties', 'propertyNames'],
  ...['items', 'prefixItems', 'additionalItems', 'unevaluatedItems', 'contains'],
];

/** Stands in for the address of a schema without `$id`. Nothing is fetched. */
const defaultBase = 'schema://root/';

/** A longer URI is not followed: this runs in the main thread, and resolves each reference against it. */
const uriLengthMax = 1024;

/** The subschemas of a JSON Schema and the targets of its references. It tolerates any JSON, since compiling reports the errors. */
export class SchemaDocument {
  /** The base URI of each subschema. */
  private readonly bases = new Map<Keywords, string>();
  /** By URI, which has a fragment for an anchor. */
  private readonly identified = new Map<string, Keywords>();

  /** @param idOf - The `$id` that takes effect in a subschema. */
  constructor(
    root: Keywords,
    private readonly idOf = (schema: Keywords): unknown => schema.$id,
  ) {
    this.identified.set(defaultBase, root);
    this.add(root, defaultBase);
    // A reference can also point below a keyword that no draft defines.
    for (const [schema, base] of this.bases) {
      this.add(this.trailOf(schema).at(-1), base);
    }
  }

  /** False for an object that only looks like a schema, such as the value of `const`. */
  has(value: unknown): value is Keywords {
    return isObject(value) && this.bases.has(value);
  }

  /** What the `$ref` of a subschema passes through: its start, then one value for each segment of its JSON Pointer. */
  trailOf(schema: Keywords): unknown[] {
    const { $ref } = schema;
    if (typeof $ref !== 'string') {
      return [];
    }
    const [anchor = '', ...segments] = ($ref.split('#')[1] ?? '').split('/');
    const uri = resolved($ref, this.bases.get(schema) ?? defaultBase);
    const trail: unknown[] = [this.identified.get(anchor === '' ? uri : `${uri}#${anchor}`)];
    for (const name of segments.map(nameOfSegment)) {
      const parent = Object(trail.at(-1)) as Keywords;
      trail.push(Object.hasOwn(parent, name) ? parent[name] : undefined);
    }
    return trail;
  }

  private add(schema: unknown, outerBase: string): void {
    if (!isObject(schema) || this.bases.has(schema)) {
      return;
    }
    const id = this.idOf(schema);
    const base = typeof id === 'string' ? resolved(id, outerBase) : outerBase;
    this.bases.set(schema, base);
    if (base !== outerBase) {
      this.identified.set(base, schema);
    }
    if (typeof schema.$anchor === 'string') {
      this.identified.set(`${base}#${schema.$anchor}`, schema);
    }
    for (const keyword of Object.keys(schema).filter((name) => subschemaKeywords.includes(name))) {
      for (const [, subschema] of subschemasOf(schema, keyword)) {
        this.add(subschema, base);
      }
    }
  }
}

/** With their names or positions. */
export function subschemasOf(schema: Keywords, keyword: string): [string, unknown][] {
  const value = schema[keyword] ?? [];
  return Object.entries(Array.isArray(value) || namedKeywords.includes(keyword) ? value : [value]);
}

export function isObject(value: unknown): value is Keywords {
  return (
    typeof value === 'object' && value !== null && !Array.isArray(value) && !(JSON as JsonWithRawText).isRawJSON(value)
  );
}

/** Decodes a segment of a JSON Pointer in a URI (RFC 6901 §6). */
function nameOfSegment(segment: string): string {
  return decodePointerSegment(unescape(segment));
}

/** Without the fragment. */
function resolved(reference: string, base: string): string {
  const [address = ''] = reference.split('#');
  if (address === '') {
    return base;
  }
  return base.length <= uriLengthMax ? (URL.parse(address, base)?.href ?? address) : address;
}
