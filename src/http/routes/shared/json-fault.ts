import { isUtf8 } from 'node:buffer';
import { decodeText } from '../../../shared/lib/bytes.js';

/** Common mistakes in JSON, by the text at which it becomes invalid. */
const causes: readonly (readonly [begins: RegExp, cause: string])[] = [
  [/^[\u201c-\u201f\u2018-\u201b\u00ab\u00bb]/, 'a typographic quote. JSON takes the straight quote "'],
  [/^'/, 'a single quote. JSON takes the double quote "'],
  [/^[}\]]/, 'a bracket that closes too early: a value is missing, or there is a trailing comma'],
  [/^(\/[/*]|#)/, 'a comment. JSON has none'],
  [/^(NaN|[+-]?Infinity|undefined|None)\b/, 'an unknown literal. Send null, or a quoted string'],
  [/^(True|False)\b/, 'a word that JSON writes in lower case'],
  [/^[+.0-9]/, 'an invalid number: write 0.5 and 5, not .5, +5 or 05'],
  [/^[\p{L}_$]/u, 'an unquoted string. A string needs quotes of its own, inside those of the shell: -d \'"hello"\''],
  [/^"/, 'an unexpected quote: a comma or a colon is missing, or a string contains a line break'],
];

/**
 * Explains why a body is not one JSON text in UTF-8, for the person who wrote it.
 *
 * @param offset - The first byte that is wrong.
 */
export function describeFault(body: Uint8Array, offset: number): string {
  if (body.every(isSpace)) {
    return 'The request has no body, or an empty one. Send a JSON text.';
  }
  if (body.subarray(0, 4).some((byte) => byte === 0 || byte >= 0xfe)) {
    return 'The body is in UTF-16. Save it as UTF-8.';
  }
  if (!isUtf8(body)) {
    return `At byte ${offset} the body is not in UTF-8: it may be saved in a code page of Windows, such as 1252. Save it as UTF-8.`;
  }
  if (/^%(7B|5B|22)/i.test(Buffer.from(body.subarray(0, 3)).toString('latin1'))) {
    return 'The body is percent-encoded. Send it as it is: curl takes -d or --data-binary, not --data-urlencode.';
  }
  const before = decodeText(body.subarray(0, startOfCharacter(body, offset)));
  const position = positionAfter(before);
  if (offset >= body.length) {
    return `The body ends too early, ${position}: a closing quote or bracket is missing.`;
  }
  const escape = /\\u[dD][89a-fA-F][0-9a-fA-F]{2}$/.exec(before.slice(-6));
  if (escape !== null) {
    return `The body has an incomplete character ${position}: ${escape[0]} is an unpaired surrogate. The string was cut within a character.`;
  }
  const rest = decodeText(body.subarray(startOfCharacter(body, offset))).slice(0, 16);
  const cause = causes.find(([begins]) => begins.test(rest))?.[1];
  return cause === undefined
    ? `The body is not valid JSON ${position}. Send one JSON text.`
    : `The body is not valid JSON ${position}: there is ${cause}.`;
}

function isSpace(byte: number): boolean {
  return byte === 0x20 || (byte >= 0x09 && byte <= 0x0d);
}

/** As editors count: lines and characters from 1. */
function positionAfter(text: string): string {
  const lines = text.split('\n');
  return `at line ${lines.length}, character ${(lines.at(-1) ?? '').length + 1}`;
}

/** Offset of the first byte of the character to which a byte belongs. */
function startOfCharacter(body: Uint8Array, offset: number): number {
  let start = offset;
  while (((body[start] ?? 0) & 0xc0) === 0x80) {
    start -= 1;
  }
  return start;
}
