import type { VNode } from 'preact';
import { visibleParts } from '../lib/visible-text.js';

/** A name or value from the store. It cannot hide characters or reorder the text around it. */
export function UserText({ text }: { readonly text: string }): VNode {
  return (
    <bdi class="user-text" dir="ltr">
      {visibleParts(text).map((part) => (part.isEscape ? <span class="escape">{part.text}</span> : part.text))}
    </bdi>
  );
}
