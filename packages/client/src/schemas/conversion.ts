import { decodePointerSegment } from '../../../../src/shared/protocol/json-pointer.js';
import type { StandardSchema } from './standard-schema.js';
import type { ConvertedNode } from './zod-nodes.js';

export type Keywords = Record<string, unknown>;

type Conversion = (options: { readonly target: 'draft-2020-12'; readonly libraryOptions?: Keywords }) => Keywords;

/** A schema that converts itself to JSON Schema, as those of Zod 4.2 and later do: https://standardschema.dev/json-schema */
export interface PublishableSchema {
  readonly '~standard': Partial<StandardSchema<unknown>['~standard']> & {
    readonly jsonSchema: {
      readonly input: Conversion;
      readonly output?: Conversion;
    };
  };
}

/** Keywords with subschemas: by name, for the same value or its members, and for parts that cannot be keys of their own. */
export const namedKeywords = ['properties', 'patternProperties', '$defs'];
export const treeKeywords = ['additionalProperties', 'allOf', 'anyOf', 'oneOf'];
export const valueKeywords = ['items', 'prefixItems', 'propertyNames'];

/** Lookaround, backreferences, long names of Unicode properties, and counts that may multiply to more than 1,000. */
export const beyondRe2 = /\(\?<?[=!]|\\[1-9k]|\\[pP]\{[^}]{3}|\{(?:\d+,)?\d{4}|\}.*\)\{(?:\d+,)?\d{2}/;

/** The JSON Schema of what a schema accepts or returns. Zod calls the overrides for each of its parts; other libraries ignore them. */
export function convert(
  schema: PublishableSchema,
  side: 'input' | 'output',
  overrides: readonly ((node: ConvertedNode) => void)[] = [],
): Keywords {
  const converter = (schema as Partial<PublishableSchema> | undefined)?.['~standard']?.jsonSchema;
  if (converter === undefined) {
    throw new TypeError('publishSchema takes a schema of Zod 4.2 or later. For a JSON Schema, use putSchema.');
  }
  const override = (node: ConvertedNode): void => {
    for (const each of overrides) {
      each(node);
    }
  };
  return converter[side]?.({ target: 'draft-2020-12', libraryOptions: { unrepresentable: 'any', override } }) ?? {};
}

/** Zod refers only to the root and its `$defs`. */
export function referenced(reference: string, root: Keywords): unknown {
  const name = decodePointerSegment(reference.slice('#/$defs/'.length));
  return reference === '#' ? root : (root.$defs as Keywords | undefined)?.[name];
}
