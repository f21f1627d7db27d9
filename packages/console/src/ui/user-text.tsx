import type { VNode } from 'preact';
import { visibleParts } from '../lib/visible-text.js';

/** A name or value from the store. It cannot hide characters or reorder the text around it. Only names mark their outer spaces. */
export function UserText({ text, kind = 'name' }: { readonly text: string; readonly kind?: 'name' | 'text' }): VNode {
  return (
    <bdi class="user-text" dir="ltr">
      {visibleParts(text, kind).map((part) => (part.isEscape ? <span class="escape">{part.text}</span> : part.text))}
    </bdi>
  );
}
