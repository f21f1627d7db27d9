import { concealedScopes } from '../../shared/protocol/concealed.js';
import type { SchemaScope } from '../../shared/protocol/schemas.js';
import type { Schema } from '../../state-machine/index.js';

/** Consoles ask every second, and parsing all schemas is costly. */
const known = new WeakMap<Schema, readonly SchemaScope[]>();

/** {@link concealedScopes} for schemas in their stored form. */
export function concealedBy(schemas: readonly Schema[]): SchemaScope[] {
  return schemas.flatMap((schema) => {
    const scopes = known.get(schema) ?? concealedScopes([{ ...schema.scope, schema: JSON.parse(schema.text) }]);
    known.set(schema, scopes);
    return scopes;
  });
}
