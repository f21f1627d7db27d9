const quote = 0x22;
const plus = 0x2b;
const comma = 0x2c;
const minus = 0x2d;
const dot = 0x2e;
const zero = 0x30;
const nine = 0x39;
const colon = 0x3a;
const openBracket = 0x5b;
const backslash = 0x5c;
const closeBracket = 0x5d;
const letterU = 0x75;
const openBrace = 0x7b;
const closeBrace = 0x7d;

/** 1 for each ASCII character that a string may hold without an escape. */
const isPlain = Uint8Array.from({ length: 256 }, (_, byte) =>
  byte >= 0x20 && byte < 0x80 && byte !== quote && byte !== backslash ? 1 : 0,
);

/** Characters that may follow a backslash, except `u`. */
const escapable: ReadonlySet<number> = new Set(['"', '\\', '/', 'b', 'f', 'n', 'r', 't'].map(code));
const literals: ReadonlyMap<number, readonly number[]> = new Map(
  ['true', 'false', 'null'].map((word) => [code(word), Array.from(word, code)]),
);

/**
 * Scans JSON (RFC 8259) in UTF-8 byte by byte and creates no values.
 *
 * Every `skip` method that returns a boolean moves past what it names and returns true. Otherwise it returns false, and
 * {@link offset} is where it stopped. Each byte is read once or twice. The recursion is as deep as the nesting of the
 * values.
 */
export class JsonCursor {
  /** Offset of the next byte. */
  offset = 0;
  /** End of the name that {@link skipName} found, after its closing quote. */
  nameEnd = 0;
  /** Whether the scan stopped because the values are nested too deep. */
  isTooDeep = false;
  private depth = 0;

  constructor(
    private readonly bytes: Uint8Array,
    private readonly depthMax: number,
  ) {}

  get isAtEnd(): boolean {
    return this.offset === this.bytes.length;
  }

  /** Moves past `byte` if it comes next. */
  take(byte: number): boolean {
    if (byteAt(this.bytes, this.offset) !== byte) {
      return false;
    }
    this.offset += 1;
    return true;
  }

  /** @returns The byte after the white space; negative at the end. */
  skipSpace(): number {
    const { bytes } = this;
    let { offset } = this;
    let byte = byteAt(bytes, offset);
    while (byte <= 0x20 && (byte === 0x20 || byte === 0x0a || byte === 0x0d || byte === 0x09)) {
      offset += 1;
      byte = byteAt(bytes, offset);
    }
    this.offset = offset;
    return byte;
  }

  /** Skips a value. White space before it is not skipped. */
  skipValue(): boolean {
    return this.skipValueFrom(byteAt(this.bytes, this.offset));
  }

  /** Skips the name of a member, its colon and the white space up to the value. */
  skipName(): boolean {
    if (this.bytes[this.offset] !== quote || !this.skipString()) {
      return false;
    }
    this.nameEnd = this.offset;
    this.skipSpace();
    if (!this.take(colon)) {
      return false;
    }
    this.skipSpace();
    return true;
  }

  /** @param first - The byte at {@link offset}. */
  private skipValueFrom(first: number): boolean {
    if (isDigit(first)) {
      return this.skipUnsigned(first);
    }
    switch (first) {
      case quote:
        return this.skipString();
      case openBrace:
        return this.skipNested(closeBrace);
      case openBracket:
        return this.skipNested(closeBracket);
      case minus:
        return this.skipNegative();
      default:
        return this.skipLiteral(first);
    }
  }

  /** Skips an array or object that ends with `close`. */
  private skipNested(close: number): boolean {
    if (this.depth === this.depthMax) {
      this.isTooDeep = true;
      return false;
    }
    this.depth += 1;
    this.offset += 1;
    this.skipSpace();
    const skipped = this.take(close) || this.skipElements(close);
    this.depth -= 1;
    return skipped;
  }

  private skipElements(close: number): boolean {
    for (;;) {
      const first = this.skipSpace();
      if (!(close === closeBrace ? this.skipName() && this.skipValue() : this.skipValueFrom(first))) {
        return false;
      }
      if (this.skipSpace() !== comma) {
        return this.take(close);
      }
      this.offset += 1;
    }
  }

  private skipLiteral(first: number): boolean {
    const word = literals.get(first);
    return word?.every((byte) => this.take(byte)) ?? false;
  }

  private skipNegative(): boolean {
    this.offset += 1;
    const first = byteAt(this.bytes, this.offset);
    return isDigit(first) && this.skipUnsigned(first);
  }

  private skipUnsigned(firstDigit: number): boolean {
    const { bytes } = this;
    let offset = this.offset + 1;
    let byte = byteAt(bytes, offset);
    while (firstDigit !== zero && isDigit(byte)) {
      offset += 1;
      byte = byteAt(bytes, offset);
    }
    this.offset = offset;
    return (byte !== dot && (byte | 0x20) !== 0x65) || this.skipFractionAndExponent();
  }

  private skipFractionAndExponent(): boolean {
    if (this.take(dot) && !this.skipDigits()) {
      return false;
    }
    if (this.take(0x65) || this.take(0x45)) {
      if (!this.take(plus)) {
        this.take(minus);
      }
      return this.skipDigits();
    }
    return true;
  }

  /** Skips one or more digits. */
  private skipDigits(): boolean {
    const start = this.offset;
    while (isDigit(byteAt(this.bytes, this.offset))) {
      this.offset += 1;
    }
    return this.offset > start;
  }

  private skipString(): boolean {
    this.offset += 1;
    for (;;) {
      this.skipPlain();
      const byte = this.bytes[this.offset];
      if (byte === undefined) {
        return false;
      }
      if (byte === quote) {
        this.offset += 1;
        return true;
      }
      if (byte === backslash) {
        if (!this.skipEscape()) {
          return false;
        }
      } else if (!this.skipSequence(byte)) {
        return false;
      }
    }
  }

  /** Skips ASCII characters without an escape. Most strings have no others, so the loop uses only local variables. */
  private skipPlain(): void {
    const { bytes } = this;
    let { offset } = this;
    while (isPlain[bytes[offset] ?? 0] === 1) {
      offset += 1;
    }
    this.offset = offset;
  }

  private skipEscape(): boolean {
    const escaped = this.bytes[this.offset + 1];
    if (escaped !== letterU) {
      this.offset += 2;
      return escaped !== undefined && escapable.has(escaped);
    }
    const unit = this.takeUnit();
    if (unit === null || isLowSurrogate(unit)) {
      return false;
    }
    if (!isHighSurrogate(unit)) {
      return true;
    }
    const low = this.takeUnit();
    return low !== null && isLowSurrogate(low);
  }

  /** Moves past `\uXXXX` and returns its unit; null if something else follows. */
  private takeUnit(): number | null {
    if (!this.take(backslash) || !this.take(letterU)) {
      return null;
    }
    let unit = 0;
    for (let digit = 0; digit < 4; digit += 1) {
      const value = hexDigit(this.bytes[this.offset]);
      if (value === null) {
        return null;
      }
      unit = unit * 16 + value;
      this.offset += 1;
    }
    return unit;
  }

  /**
   * Skips a UTF-8 sequence of two to four bytes that table 3-7 of the Unicode standard allows. A control character must
   * be escaped, so it is refused here.
   */
  private skipSequence(lead: number): boolean {
    if (lead < 0xc2 || lead > 0xf4) {
      return false;
    }
    this.offset += 1;
    if (lead < 0xe0) {
      return this.skipContinuation(0x80, 0xbf);
    }
    if (!this.skipContinuation(lowestSecond(lead), highestSecond(lead))) {
      return false;
    }
    return this.skipContinuation(0x80, 0xbf) && (lead < 0xf0 || this.skipContinuation(0x80, 0xbf));
  }

  private skipContinuation(lowest: number, highest: number): boolean {
    const byte = this.bytes[this.offset];
    if (byte === undefined || byte < lowest || byte > highest) {
      return false;
    }
    this.offset += 1;
    return true;
  }
}

/** Lowest second byte of a sequence: excludes characters that a shorter sequence can encode. */
function lowestSecond(lead: number): number {
  return lead === 0xe0 ? 0xa0 : lead === 0xf0 ? 0x90 : 0x80;
}

/** Highest second byte of a sequence: excludes surrogates (U+D800 to U+DFFF) and everything above U+10FFFF. */
function highestSecond(lead: number): number {
  return lead === 0xed ? 0x9f : lead === 0xf4 ? 0x8f : 0xbf;
}

/** -1 past the end. One read beyond an array, as after a body that is a number, would make V8 slow down all later ones. */
function byteAt(bytes: Uint8Array, offset: number): number {
  return offset < bytes.length ? (bytes[offset] ?? -1) : -1;
}

function isDigit(byte: number): boolean {
  return byte >= zero && byte <= nine;
}

function hexDigit(byte: number | undefined): number | null {
  if (byte === undefined) {
    return null;
  }
  if (isDigit(byte)) {
    return byte - zero;
  }
  const lower = byte | 0x20;
  return lower >= 0x61 && lower <= 0x66 ? lower - 0x57 : null;
}

function isHighSurrogate(unit: number): boolean {
  return unit >= 0xd800 && unit <= 0xdbff;
}

function isLowSurrogate(unit: number): boolean {
  return unit >= 0xdc00 && unit <= 0xdfff;
}

function code(text: string): number {
  return text.charCodeAt(0);
}
