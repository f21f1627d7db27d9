import { useState } from 'preact/hooks';
import { sessionMap } from './owner.js';

const texts = sessionMap<string>();

/** As `useState`, for a text such as a filter that the user expects to find again on returning to its view. */
export function useRemembered(name: string, initial = ''): [string, (text: string) => void] {
  const [text, setText] = useState(texts.get(name) ?? initial);
  const remember = (changed: string): void => {
    texts.set(name, changed);
    setText(changed);
  };
  return [text, remember];
}
