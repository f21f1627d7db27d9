import type { VNode } from 'preact';
import { exactJson } from 'raftdb-client';
import { UserText } from '../ui/user-text.js';

/** A row shows this many characters of each end of a long text. The name of a pod has at most 63. */
const endLengthMax = 40;

/** Shortens a text in the middle, because replicas and their keys differ only at the end. */
export function abridged(text: string): string {
  const characters = Array.from(text);
  return characters.length > 2 * endLengthMax
    ? [...characters.slice(0, endLengthMax), '…', ...characters.slice(-endLengthMax)].join('')
    : text;
}

/** The value with which a client that holds a lock, or waits for it, names itself. */
export function Holder({ value, isWhole = false }: { readonly value: unknown; readonly isWhole?: boolean }): VNode {
  if (value === null) {
    return (
      <span class="muted" title="A client names itself with the lock's value option.">
        Unnamed
      </span>
    );
  }
  const text = exactJson.stringify(value).replace(/\s*\n\s*/g, ' ');
  return <UserText kind="text" text={isWhole ? text : abridged(text)} />;
}
