import { isJson } from '../../lib/json-text.js';
import { isMultiLine } from '../../lib/lines.js';
import { stringIn } from '../../lib/value.js';
import type { Value } from '../../lib/value.js';

/** With `json` the text is the value. With the others it is saved as a string. */
export type Mode = 'json' | 'text' | 'yaml';

/** What the value field holds. */
export interface Content {
  readonly mode: Mode;
  readonly text: string;
}

/** @param chosen - The user's choice, which applies where the value can be shown that way. */
export function contentOf(name: string, json: string | undefined, chosen?: Mode): Content {
  if (json === undefined) {
    return { mode: chosen ?? 'json', text: '' };
  }
  const text = stringIn(json);
  const mode = text === undefined ? 'json' : (chosen ?? modeOfString(name, text));
  return { mode, text: mode === 'json' ? json : (text ?? '') };
}

export function jsonOf({ mode, text }: Content): string {
  return mode === 'json' ? text : JSON.stringify(text);
}

/** Whether the content is the stored value, or is empty where there is none. */
export function isUnchanged({ mode, text }: Content, stored: Value | undefined): boolean {
  return stored === undefined ? text === '' : text === (mode === 'json' ? stored : stringIn(stored));
}

/** Keeps the text, except that a string loses its quotes outside JSON, and the stored string regains them unless it reads as JSON. */
export function inMode(content: Content, mode: Mode, stored?: Value): Content {
  const { text } = content;
  if (content.mode === 'json') {
    return { mode, text: mode === 'json' ? text : (stringIn(text) ?? text) };
  }
  const isQuoted = mode === 'json' && typeof stored === 'string' && isUnchanged(content, stored) && !isJson(text);
  return { mode, text: isQuoted ? stored : text };
}

function modeOfString(name: string, text: string): Mode {
  if (/\.ya?ml$/i.test(name)) {
    return 'yaml';
  }
  if (!isMultiLine(text)) {
    return 'text';
  }
  const [firstLine = ''] = /^[^#\s].*/m.exec(text.slice(0, 4096).trimStart()) ?? [];
  return /^(?:---|-|[\w./-]+:)(?: |$)/.test(firstLine) ? 'yaml' : 'text';
}
