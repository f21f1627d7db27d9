import { equalBytes, MalformedBytesError } from '../../shared/lib/bytes.js';
import { JsonCursor } from '../../shared/lib/json/json-cursor.js';
import { decodeString } from '../../shared/lib/json/json-scanner.js';

const quote = 0x22;

/** One spelling of a string is at most this many times as long as another: `\u0061` and `a`. */
const escapeBytesMax = 6;

/**
 * Compares one JSON text with many, by their tokens: white space between tokens and the way in which strings are escaped do not
 * count. Numbers are compared as texts, so no digit is lost, and 1.0 is not 1.
 *
 * Never throws on invalid JSON: it runs in apply, and the command codec does not scan values. Each comparison costs in proportion to
 * the other text.
 */
export class JsonMatcher {
  private readonly cursor: JsonCursor;
  /** Where each step of a comparison begins. All take the same steps, so white space is scanned only once. */
  private readonly starts: number[] = [];

  constructor(private readonly text: Uint8Array) {
    // Only strings are skipped as values, so nothing is nested.
    this.cursor = new JsonCursor(text, 0);
  }

  matches(other: Uint8Array): boolean {
    if (equalBytes(this.text, other)) {
      return true;
    }
    const [own, theirs] = [this.cursor, new JsonCursor(other, 0)];
    for (let step = 0; ; step += 1) {
      own.offset = this.starts[step] ?? own.offset;
      own.skipSpace();
      this.starts[step] = own.offset;
      theirs.skipSpace();
      const byte = this.text[own.offset];
      if (byte === undefined || byte !== other[theirs.offset]) {
        return own.isAtEnd && theirs.isAtEnd;
      }
      if (byte !== quote) {
        own.take(byte);
        theirs.take(byte);
      } else if (!this.takeString(theirs, other)) {
        return false;
      }
    }
  }

  /** Moves both cursors past a string. @returns Whether it is the same one. */
  private takeString(theirs: JsonCursor, other: Uint8Array): boolean {
    const { text, cursor } = this;
    const [start, otherStart] = [cursor.offset, theirs.offset];
    const isValid = theirs.skipValue();
    const length = theirs.offset - otherStart;
    let equal = 0;
    while (equal < length && text[start + equal] === other[otherStart + equal]) {
      equal += 1;
    }
    if (isValid && equal === length) {
      cursor.offset += length;
      return true;
    }
    // With room for a surrogate pair, so that the end of the window cuts only a string that is too long anyway.
    const window = new JsonCursor(text.subarray(start, start + (length + 2) * escapeBytesMax), 0);
    window.skipValue();
    cursor.offset += window.offset;
    return (
      window.offset <= length * escapeBytesMax &&
      sameString(text.subarray(start, cursor.offset), other.subarray(otherStart, theirs.offset))
    );
  }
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
