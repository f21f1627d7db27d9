import { schemaBytesMax } from '../../state-machine/index.js';
import { dialect } from '../validation/engine.js';
import { invalidSchema } from '../validation/validator.js';
import { isObject, SchemaDocument } from './schema-document.js';
import type { JsonWithRawText, Keywords } from './schema-document.js';

const draft07 = /^https?:\/\/(?:www\.)?json-schema\.org\/draft-07\/schema\/?#?$/;

/** Draft-07 does not know these, and they would take effect in 2020-12. */
const laterKeywords = new Set([
  ...['prefixItems', 'unevaluatedItems', 'minContains', 'maxContains'],
  ...['unevaluatedProperties', 'dependentRequired', 'dependentSchemas', '$dynamicRef', '$recursiveRef'],
]);

/** Draft-07 ignores everything beside `$ref` (Core §8.3), but only these would refuse a value. */
const assertions = new Set([
  ...['type', 'nullable', 'enum', 'const', 'allOf', 'anyOf', 'oneOf', 'not', 'if', 'then', 'else'],
  ...['multipleOf', 'minimum', 'maximum', 'exclusiveMinimum', 'exclusiveMaximum', 'minLength', 'maxLength', 'pattern'],
  ...['items', 'additionalItems', 'minItems', 'maxItems', 'uniqueItems', 'contains'],
  ...['properties', 'patternProperties', 'additionalProperties', 'propertyNames'],
  ...['required', 'dependencies', 'minProperties', 'maxProperties'],
]);

/**
 * Rewrites a schema of draft-07 as one of 2020-12 with the same meaning, which nodes of every release can evaluate (ADR 32). Any
 * other schema keeps its text. `definitions` and `dependencies` stay, since Ajv honors them in both drafts.
 *
 * @throws Problem INVALID_SCHEMA.
 */
export function convertDraft07(text: string): { readonly text: string; readonly warnings: readonly string[] } {
  const given: unknown = JSON.parse(text);
  if (!isObject(given) || typeof given.$schema !== 'string' || !draft07.test(given.$schema)) {
    return { text, warnings: [] };
  }
  const root = JSON.parse(text, keepDigits) as Keywords;
  // The root keeps its `$id` beside `$ref`: references to it rely on the address from which the file was published.
  const idOf = (schema: Keywords): unknown => (schema === root || !('$ref' in schema) ? schema.$id : undefined);
  const document = new SchemaDocument(root, idOf);
  const warnings = new Set<string>();
  const converted = JSON.stringify(root, (_name, value: unknown) => {
    if (!document.has(value)) {
      return value;
    }
    return {
      ...movedKeywords(value, warnings),
      ...identifiersOf(idOf(value)),
      $schema: value === root ? dialect : undefined,
      $ref: movedReference(value, document),
    };
  });
  if (Buffer.byteLength(converted) > schemaBytesMax) {
    throw invalidSchema(`it exceeds ${schemaBytesMax} bytes once converted to draft 2020-12`);
  }
  return { text: converted, warnings: [...warnings] };
}

/** A reviver with which a number is written again as it was given, instead of rounded. */
function keepDigits(_name: string, value: unknown, context?: { readonly source?: string }): unknown {
  if (value === Infinity || value === -Infinity) {
    throw invalidSchema('it has a number that is too large');
  }
  return typeof value === 'number' ? (JSON as JsonWithRawText).rawJSON(context?.source ?? String(value)) : value;
}

/** An ignored keyword moves into `$defs`, where it has no effect but references still reach its parts. */
function movedKeywords(schema: Keywords, warnings: Set<string>): Keywords {
  const kept: [string, unknown][] = [];
  const ignored: Keywords = {};
  for (const [keyword, value] of Object.entries(schema)) {
    const reason = whyIgnored(schema, keyword);
    if (reason === null) {
      kept.push([renamed(schema, keyword), value]);
    } else {
      warnings.add(`draft-07 ignores "${keyword}" ${reason}`);
      ignored[`ignored-${keyword}`] = { [renamed(schema, keyword)]: value };
    }
  }
  if (Object.keys(ignored).length > 0) {
    kept.push(['$defs', { ...(schema.$defs as Keywords | undefined), ...ignored }]);
  }
  return Object.fromEntries(kept);
}

function whyIgnored(schema: Keywords, keyword: string): string | null {
  if (laterKeywords.has(keyword)) {
    return 'as a keyword of later drafts';
  }
  if ('$ref' in schema && assertions.has(keyword)) {
    return 'beside $ref: put the $ref into allOf';
  }
  return keyword === 'additionalItems' && !Array.isArray(schema.items) ? 'unless items is an array' : null;
}

function renamed(schema: Keywords, keyword: string): string {
  if (keyword === 'additionalItems') {
    return 'items';
  }
  return keyword === 'items' && Array.isArray(schema.items) ? 'prefixItems' : keyword;
}

/** A fragment becomes an anchor. Generators also write the subschema's own JSON Pointer there, which needs none. */
function identifiersOf(id: unknown): Keywords {
  if (typeof id !== 'string') {
    return { $id: id };
  }
  const [address, fragment = ''] = id.split('#');
  return {
    $id: address === '' ? undefined : address,
    ...(/^[A-Za-z_][\w.-]*$/.test(fragment) && { $anchor: fragment }),
  };
}

/** Makes a JSON Pointer follow the keywords that {@link movedKeywords} moves. */
function movedReference(schema: Keywords, document: SchemaDocument): unknown {
  const [address = '', pointer] = typeof schema.$ref === 'string' ? schema.$ref.split('#/') : [];
  if (pointer === undefined) {
    return schema.$ref;
  }
  const trail = document.trailOf(schema);
  const segments = pointer.split('/').map((segment, index) => {
    const parent = trail[index];
    if (!document.has(parent)) {
      return segment;
    }
    return (whyIgnored(parent, segment) === null ? '' : `$defs/ignored-${segment}/`) + renamed(parent, segment);
  });
  return `${address}#/${segments.join('/')}`;
}
