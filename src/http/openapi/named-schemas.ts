import type { OpenAPIObject } from '@nestjs/swagger';
import { z } from 'zod';

type Schemas = NonNullable<NonNullable<OpenAPIObject['components']>['schemas']>;

/** Filled by the decorators of the routes. Zod's global registry would also have the schemas of an embedding application. */
const referenced = new Set<z.ZodType>();

/** Adds a schema to the document and returns a reference to it. Its `id` is the type name in generated clients. */
export function schemaRef(schema: z.ZodType): { readonly $ref: string } {
  const id = schema.meta()?.id;
  if (id === undefined) {
    throw new Error('the schema of a body needs a name: add .meta({ id })');
  }
  referenced.add(schema);
  return { $ref: `#/components/schemas/${id}` };
}

/** The referenced schemas and the named ones inside them, sorted by name. */
export function namedSchemas(): Schemas {
  // With `output`, objects would be closed, and generated clients would reject the fields that a later release adds.
  const { $defs } = z.toJSONSchema(z.union([...referenced]), { io: 'input', override: adaptForTools });
  const schemas = JSON.parse(JSON.stringify($defs).replaceAll('"#/$defs/', '"#/components/schemas/')) as Schemas;
  return Object.fromEntries(Object.entries(schemas).sort(([left], [right]) => (left < right ? -1 : 1)));
}

function adaptForTools({ jsonSchema: part }: { readonly jsonSchema: z.core.JSONSchema.BaseSchema }): void {
  // The explorer would show these bounds as examples.
  if (part.minimum === Number.MIN_SAFE_INTEGER) {
    delete part.minimum;
  }
  if (part.maximum === Number.MAX_SAFE_INTEGER) {
    delete part.maximum;
  }
  // Generators choose 32 bits otherwise, and each restore adds 1,000,000,000 to the revision.
  if (part.type === 'integer') {
    part.format = 'int64';
  }
  if (part.format === 'date-time') {
    delete part.pattern;
  }
  // Generators written for OpenAPI 3.0 ignore `const`.
  if (part.const !== undefined) {
    part.enum = [part.const];
    delete part.const;
  }
  // openapi-typescript makes a property with a default required.
  if (part.default !== undefined && part.default !== null) {
    part.description = `${part.description ?? ''} Default: \`${JSON.stringify(part.default)}\`.`.trim();
  }
  delete part.default;
}
