import type { VNode } from 'preact';
import type { AttachedSchema, SchemaScope } from 'raftdb-client';
import { isCovered } from '../../../../src/shared/protocol/concealed.js';
import { schemaHref, ScopeText } from './scope.js';

/** Links to the schemas that apply to a key, or to the whole of a folder. */
export function CoveringSchemas({
  schemas,
  scope,
}: {
  readonly schemas: readonly AttachedSchema[];
  readonly scope: SchemaScope;
}): VNode | null {
  const covering = schemas.filter((schema) => isCovered(scope, [schema]));
  return covering.length === 0 ? null : (
    <div class="row">
      {covering.map((schema) => (
        <a key={schemaHref(schema)} class="badge accent wrapping" href={schemaHref(schema)}>
          Schema for <ScopeText scope={schema} />
        </a>
      ))}
    </div>
  );
}
