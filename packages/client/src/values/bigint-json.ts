import type { JsonFormat } from '../json-format.js';

/** The members of ES2026, which older type libraries lack. */
type ModernJson = JSON & { rawJSON(text: string): unknown };

/** Every integer with fewer digits is a safe one. */
const unsafeDigitsMin = 16;

/** From this distance between quotes on, visiting the parsed values is cheaper than searching their text. */
const sparseQuoteDistanceMin = 128;

/**
 * The default format. It differs from `JSON` only in that it rounds no integer: one for which JavaScript would print other digits is
 * read as a `bigint`, and a `bigint` is written as a number. A reviver or a replacer is several times as slow as none, so only
 * values that need them get one.
 */
export const bigintJson = { parse, stringify, isDefault: true } satisfies JsonFormat;

function parse(text: string): unknown {
  const value: unknown = JSON.parse(text);
  const mayBeRounded = (hasSparseQuotes(text) || hasManyDigits(text)) && contains(value, isUnsafeNumber);
  return mayBeRounded ? JSON.parse(text, withBigints) : value;
}

/** A guess, which affects only the speed. Long strings and arrays of numbers have few quotes. */
function hasSparseQuotes(text: string): boolean {
  const middle = text.length >> 1;
  const quote = text.indexOf('"', middle);
  return (quote === -1 ? text.length : quote) - middle >= sparseQuoteDistanceMin;
}

/** Whether {@link unsafeDigitsMin} digits follow each other. It skips most characters, unlike a regular expression. */
function hasManyDigits(text: string): boolean {
  for (let index = unsafeDigitsMin - 1; index < text.length; index += unsafeDigitsMin) {
    const first = index - unsafeDigitsMin + 1;
    for (; isDigit(text.charCodeAt(index)); index -= 1) {
      if (index === first) {
        return true;
      }
    }
  }
  return false;
}

function isDigit(code: number): boolean {
  return code >= 0x30 && code <= 0x39;
}

/** Whether a value or any part of it passes the test. */
function contains(value: unknown, test: (part: unknown) => boolean): boolean {
  if (test(value)) {
    return true;
  }
  if (typeof value !== 'object' || value === null) {
    return false;
  }
  if (Array.isArray(value)) {
    return value.some((element) => contains(element, test));
  }
  for (const name in value) {
    if (contains(value[name as keyof typeof value], test)) {
      return true;
    }
  }
  return false;
}

function isUnsafeNumber(value: unknown): boolean {
  return typeof value === 'number' && Math.abs(value) > Number.MAX_SAFE_INTEGER;
}

function withBigints(_name: string, value: unknown, context?: { readonly source?: string }): unknown {
  if (!isUnsafeNumber(value)) {
    return value;
  }
  const source = context?.source;
  if (source === undefined) {
    throw new RangeError('This JavaScript engine is too old to read an integer above 2^53 without rounding it');
  }
  return source === String(value) || /[.eE]/.test(source) ? value : BigInt(source);
}

function stringify(value: unknown): string | undefined {
  // Many applications define this method. It would turn the integers of a value that was read into strings, or round them.
  if ('toJSON' in BigInt.prototype && contains(value, mayBecomeBigint)) {
    return JSON.stringify(value, withRawIntegers);
  }
  try {
    return JSON.stringify(value);
  } catch {
    // If the cause was not a bigint, this throws too.
    return JSON.stringify(value, withRawIntegers);
  }
}

function mayBecomeBigint(part: unknown): boolean {
  return (
    typeof part === 'bigint' ||
    (typeof part === 'object' && part !== null && 'toJSON' in part && !(part instanceof Date))
  );
}

/** @param form - What `toJSON` has made of the member. */
function withRawIntegers(this: Readonly<Record<string, unknown>>, name: string, form: unknown): unknown {
  const integer = typeof this[name] === 'bigint' ? this[name] : form;
  return typeof integer === 'bigint' ? (JSON as ModernJson).rawJSON(String(integer)) : form;
}
