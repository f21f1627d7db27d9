import { equalBytes, MalformedBytesError } from '../../lib/bytes.js';
import { JsonCursor } from './json-cursor.js';
import { decodeString } from './json-scanner.js';

const quote = 0x22;

/**
 * Whether two JSON texts have the same tokens: white space between tokens and the way in which strings are escaped do not
 * count. Numbers are compared as texts, so no digit is lost, and 1.0 is not 1.
 *
 * Never throws on invalid JSON: it runs in apply, and the command codec does not scan values.
 */
export function sameJson(left: Uint8Array, right: Uint8Array): boolean {
  if (equalBytes(left, right)) {
    return true;
  }
  // Only strings are skipped as values, so nothing is nested.
  const [a, b] = [new JsonCursor(left, 0), new JsonCursor(right, 0)];
  for (;;) {
    a.skipSpace();
    b.skipSpace();
    const byte = left[a.offset];
    if (byte === undefined || byte !== right[b.offset]) {
      return a.isAtEnd && b.isAtEnd;
    }
    if (byte !== quote) {
      a.take(byte);
      b.take(byte);
    } else if (!sameString(takeString(a, left), takeString(b, right))) {
      return false;
    }
  }
}

function takeString(cursor: JsonCursor, text: Uint8Array): Uint8Array {
  const start = cursor.offset;
  cursor.skipValue();
  return text.subarray(start, cursor.offset);
}

function sameString(left: Uint8Array, right: Uint8Array): boolean {
  try {
    return equalBytes(left, right) || decodeString(left) === decodeString(right);
  } catch (error) {
    if (error instanceof SyntaxError || error instanceof MalformedBytesError) {
      return false;
    }
    throw error;
  }
}
