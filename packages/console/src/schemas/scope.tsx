import type { VNode } from 'preact';
import type { SchemaScope } from 'raftdb-client';
import { hrefOf } from '../lib/route.js';
import { UserText } from '../ui/user-text.js';

export function ScopeText({ scope }: { readonly scope: SchemaScope }): VNode {
  const name = nameOf(scope);
  return name === '' ? (
    <>all keys</>
  ) : (
    <>
      {kindOf(scope)} <UserText text={name} />
    </>
  );
}

function kindOf(scope: SchemaScope): 'key' | 'prefix' {
  return 'key' in scope ? 'key' : 'prefix';
}

export function nameOf(scope: SchemaScope): string {
  return 'key' in scope ? scope.key : scope.prefix;
}

export function scopeOf(kind: 'key' | 'prefix', name: string): SchemaScope {
  return kind === 'key' ? { key: name } : { prefix: name };
}

/** The page of a scope's schema, which also identifies the scope. */
export function schemaHref(scope: SchemaScope): string {
  return hrefOf('schemas', { [kindOf(scope)]: nameOf(scope) });
}
