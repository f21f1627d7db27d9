import type { VNode } from 'preact';
import { hrefOf } from '../lib/route.js';
import { UserText } from '../ui/user-text.js';

export function KeyLink({ name, text = name }: { readonly name: string; readonly text?: string }): VNode {
  return (
    <a href={hrefOf('keys', { key: name })}>
      <UserText text={text} />
    </a>
  );
}
