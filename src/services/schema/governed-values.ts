import type { SchemaScope } from '../../shared/protocol/schemas.js';
import type { RangeRequest, RangeResult, SettledState } from '../../state-machine/index.js';

/** A page of the values in a scope. It leaves out the holders of locks, to which no schema applies. */
export function governedValues(
  { keyspace, locks }: SettledState,
  scope: SchemaScope,
  page: Omit<RangeRequest, 'prefix'>,
): RangeResult {
  if ('key' in scope) {
    const stored = keyspace.get(scope.key);
    return { items: stored === undefined ? [] : [{ ...stored, key: scope.key }], next: null };
  }
  const { items, next } = keyspace.current.list({ ...scope, ...page });
  return { items: items.filter(({ key }) => locks.holder(key.slice(0, key.lastIndexOf('/')))?.key !== key), next };
}
