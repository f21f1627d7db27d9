import type { VNode } from 'preact';
import { hrefOf } from '../lib/route.js';
import { UserText } from '../ui/user-text.js';

export function KeyLink({ name }: { readonly name: string }): VNode {
  return (
    <a href={hrefOf('keys', { key: name })}>
      <UserText text={name} />
    </a>
  );
}
