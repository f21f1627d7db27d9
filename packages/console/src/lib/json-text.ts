import { format, printParseErrorCode, visit } from 'jsonc-parser';
import type { JSONVisitor } from 'jsonc-parser';
import { placeOf } from './lines.js';

/** Deep nesting can multiply the length of a value by hundreds. */
const indentedLengthMax = 8 * 1024 * 1024;

export class InvalidJsonError extends Error {}

export function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/** @throws InvalidJsonError with the place of the fault. */
export function requireJson(text: string, subject: 'value' | 'schema' = 'value'): void {
  if (!isJson(text)) {
    const hint = subject === 'schema' || /^\s*["[{]/.test(text) ? '' : ' A string needs double quotes.';
    throw new InvalidJsonError(`The ${subject} is not valid JSON${faultOf(text)}.${hint}`);
  }
}

/** Such as `: comma expected at line 2, column 3`. The errors of `JSON.parse` often name no place. */
function faultOf(text: string): string {
  let fault = '';
  const onError: JSONVisitor['onError'] = (code, offset) => {
    const words = printParseErrorCode(code).replace(/\B[A-Z]/g, ' $&');
    fault ||= `: ${words.toLowerCase()} at ${placeOf(text, offset)}`;
  };
  try {
    visit(text, { onError }, { disallowComments: true });
  } catch {
    // Deep nesting overflows the parser's stack.
  }
  return fault;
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
