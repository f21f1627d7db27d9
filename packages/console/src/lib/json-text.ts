import { format } from 'jsonc-parser';
import { exactJson } from 'raftdb-client';
import { asError } from './errors.js';

/** Deep nesting can multiply the length of a value by hundreds. */
const indentedLengthMax = 8 * 1024 * 1024;

/** The stored text of a value from a response. Values are never parsed: that would round numbers and reorder keys. */
export function jsonTextOf(value: unknown): string {
  return exactJson.stringify(value);
}

/** @throws Error with the place of the fault. */
export function requireJson(text: string): void {
  try {
    JSON.parse(text);
  } catch (cause) {
    const hint = /^\s*["[{]/.test(text) ? '' : ' A string needs double quotes.';
    throw new Error(`The value is not valid JSON: ${asError(cause).message}.${hint}`, { cause });
  }
}

/** Changes only the whitespace between tokens. Returns the text as it is if the result would be huge. */
export function indented(text: string): string {
  // The library's `applyEdits` copies the whole text for each edit.
  let result = '';
  let from = 0;
  for (const { offset, length, content } of format(text, undefined, { insertSpaces: true, tabSize: 2, eol: '\n' })) {
    result += text.slice(from, offset) + content;
    from = offset + length;
    if (result.length > indentedLengthMax) {
      return text;
    }
  }
  return result + text.slice(from);
}

/** A text area turns CRLF into LF. This gives an edited text the line endings of the original. */
export function withLineEndings({ edited, original }: { readonly edited: string; readonly original: string }): string {
  return original.includes('\r\n') ? edited.replace(/\r?\n/g, '\r\n') : edited;
}
