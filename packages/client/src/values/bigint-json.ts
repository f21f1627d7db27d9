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
  const mayBeRounded = (hasSparseQuotes(text) || hasManyDigits(text)) && hasUnsafeNumber(value);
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

/** It takes no callback and tests elements in place, because a call for each number would cost more than parsing it. */
function hasUnsafeNumber(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) {
    return isUnsafeNumber(value);
  }
  if (Array.isArray(value)) {
    // oxlint-disable-next-line typescript/prefer-for-of -- an iterator doubles the time to read an array of integers
    for (let index = 0; index < value.length; index += 1) {
      const element: unknown = value[index];
      if (typeof element === 'object' ? hasUnsafeNumber(element) : isUnsafeNumber(element)) {
        return true;
      }
    }
    return false;
  }
  for (const name in value) {
    const member: unknown = value[name as keyof typeof value];
    if (typeof member === 'object' ? hasUnsafeNumber(member) : isUnsafeNumber(member)) {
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
  if ('toJSON' in BigInt.prototype && mayHaveBigint(value)) {
    return JSON.stringify(value, withRawIntegers);
  }
  try {
    return JSON.stringify(value);
  } catch {
    // If the cause was not a bigint, this throws too.
    return JSON.stringify(value, withRawIntegers);
  }
}

/** It does not look behind a `toJSON` method, which may hide a cycle. */
function mayHaveBigint(value: unknown): boolean {
  if (typeof value !== 'object' || value === null || value instanceof Date) {
    return typeof value === 'bigint';
  }
  return 'toJSON' in value || Object.values(value).some(mayHaveBigint);
}

/** @param form - What `toJSON` has made of the member. */
function withRawIntegers(this: Readonly<Record<string, unknown>>, name: string, form: unknown): unknown {
  const integer = typeof this[name] === 'bigint' ? this[name] : form;
  return typeof integer === 'bigint' ? (JSON as ModernJson).rawJSON(String(integer)) : form;
}
