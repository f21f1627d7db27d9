import type { SchemaScope } from './schemas.js';

/**
 * The keys whose values the console and raftctl conceal: all those to which a schema with `writeOnly` applies. A nested schema
 * conceals its whole prefix, like any other. This guards against accidental disclosure, and is not access control.
 */
export function concealedScopes(schemas: readonly (SchemaScope & { readonly schema: unknown })[]): SchemaScope[] {
  return schemas
    .filter(({ schema }) => isConcealed(schema))
    .map((each) => ('key' in each ? { key: each.key } : { prefix: each.prefix }));
}

/**
 * Whether `writeOnly: true` occurs anywhere in a schema.
 *
 * @param schema - A parsed JSON Schema, or undefined for a key without one.
 */
export function isConcealed(schema: unknown): boolean {
  const parts = [schema];
  // The loop also visits what it appends, so deep nesting cannot overflow the stack.
  for (const part of parts) {
    if (typeof part === 'object' && part !== null) {
      if ('writeOnly' in part && part.writeOnly === true) {
        return true;
      }
      Object.values(part).forEach((member) => parts.push(member));
    }
  }
  return false;
}

/** Whether one of the scopes has every key of `inner`. */
export function isCovered(inner: SchemaScope, scopes: readonly SchemaScope[]): boolean {
  const name = 'key' in inner ? inner.key : inner.prefix;
  return scopes.some((outer) =>
    'key' in outer ? 'key' in inner && outer.key === name : name.startsWith(outer.prefix),
  );
}

/** The keys that both lists have. Each scope of the result is from one list, and lies within the other. */
export function intersection(some: readonly SchemaScope[], others: readonly SchemaScope[]): SchemaScope[] {
  const within = some.filter((scope) => isCovered(scope, others));
  return [...within, ...others.filter((scope) => isCovered(scope, some) && !isCovered(scope, within))];
}
