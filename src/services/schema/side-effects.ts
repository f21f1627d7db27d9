import { isDeepStrictEqual } from 'node:util';
import { isCovered } from '../../shared/protocol/concealed.js';
import { counterWarning } from '../../shared/protocol/schemas.js';
import type { SchemaScope } from '../../shared/protocol/schemas.js';
import { integerOf } from '../../state-machine/index.js';
import type { Schema, SchemaTable, SettledState } from '../../state-machine/index.js';
import { concealedBy } from './concealed-keys.js';
import { governedValues } from './governed-values.js';

/** The search for counters takes one turn of the event loop. */
export const searchedKeysMax = 10_000;

/** Warns of what attaching a schema does besides checking writes. */
export function attachmentWarnings(state: SettledState, schema: Schema): string[] {
  const { table } = state.schemas;
  const reveal =
    'Unlike the schema before it, this one has no writeOnly, so the console and raftctl stop concealing the values that no other schema conceals, including secrets in earlier versions. Rotate those secrets, or set writeOnly: true at the top of the schema.';
  const reveals = concealedBy([schema]).length === 0 && isOnlyConcealer(table, schema.scope);
  return [...(reveals ? [reveal] : []), ...counterWarnings(state, schema.scope)];
}

/** Warns of what deleting a schema does besides ending its checks. */
export function deletionWarnings({ schemas, keyspace }: SettledState, scope: SchemaScope): string[] {
  const reveal =
    'Without this schema, the console and raftctl stop concealing the values that no other schema conceals, including secrets in earlier versions.';
  const loss =
    'The lasting versions of the key are discarded for good. Its earlier values remain only until writes to other keys displace them from the history. To keep them, replace the schema instead of deleting it.';
  return [
    ...(isOnlyConcealer(schemas.table, scope) ? [reveal] : []),
    ...('key' in scope && keyspace.hasEarlierVersions(scope.key) ? [loss] : []),
  ];
}

/** Whether the scope is concealed as a whole, but not without its own schema. */
function isOnlyConcealer(table: SchemaTable, scope: SchemaScope): boolean {
  const [first, ...others] = concealedBy(table.all).filter((concealed) => isCovered(scope, [concealed]));
  return others.length === 0 && isDeepStrictEqual(first, scope);
}

/** The store does not record which keys are counters, so every integer that can still be incremented may be one. */
function counterWarnings(state: SettledState, scope: SchemaScope): string[] {
  const { table } = state.schemas;
  const governed = table.all.map((schema) => schema.scope);
  if (isCovered(scope, governed)) {
    return [];
  }
  const { items, next } = governedValues(state, scope, { after: null, limit: searchedKeysMax, keysOnly: true });
  const counter = items.find((item) => integerOf(item) !== null && table.covering(item.key).length === 0);
  if (counter !== undefined) {
    return [`${counterWarning} ${JSON.stringify(counter.key)} holds an integer, and may be a counter.`];
  }
  return next === null ? [] : [`${counterWarning} The prefix has too many keys to rule out a counter.`];
}
