import type { CodeOptions } from 'ajv';
import { RE2JS } from 're2js';

/** Most characters that the patterns of one schema may have with their counted repetitions written out, as RE2 compiles them. */
const expandedLengthMax = 50_000;

/** An escape, a character class, a counted repetition, or one character. */
const tokens = /\\[pPux]\{\w+\}|\\.|\[(?:\\.|[^\]\\])*\]|\{(\d+)(?:,(\d*))?\}|./gs;

/** Ajv's regular expressions for one schema. They match in linear time. */
export function linearPatterns(): NonNullable<CodeOptions['regExp']> {
  const compiled = new Map<string, RE2JS>();
  let length = 0;
  const engine = (pattern: string): { test(text: string): boolean; toString(): string } => {
    length += compiled.has(pattern) ? 0 : expandedLength(pattern);
    if (!(length <= expandedLengthMax)) {
      throw new Error('its patterns repeat too much; use minLength and maxLength instead of large counts');
    }
    const expression = compiled.get(pattern) ?? compile(pattern);
    compiled.set(pattern, expression);
    // Ajv takes expressions with the same string for the same one.
    return { test: (text) => expression.test(text), toString: () => pattern };
  };
  return Object.assign(engine, { code: 're2js' });
}

function expandedLength(pattern: string): number {
  const groupStarts: number[] = [];
  let [length, lastLength] = [0, 0];
  for (const [token, least, most = ''] of pattern.matchAll(tokens)) {
    if (least !== undefined) {
      length += lastLength * Math.max(0, Number(least) - 1, Number(most) - 1);
    } else if (token === '(') {
      groupStarts.push(length);
    } else {
      length += 1;
      lastLength = token === ')' ? length - (groupStarts.pop() ?? 0) : 1;
    }
  }
  return length;
}

function compile(pattern: string): RE2JS {
  try {
    // The translation would turn these into plain characters.
    if (pattern.match(tokens)?.some((token) => /^\\[k1-9]$/.test(token)) === true) {
      throw new Error('it has a backreference');
    }
    // The group turns off the one-pass engine, which copies a character class for each repetition: 14 MB for `^\p{L}{900}$`.
    return RE2JS.compile(`()${RE2JS.translateRegExp(pattern)}`);
  } catch (cause) {
    const { message } = cause as Error;
    throw new Error(
      `patterns must have the syntax of RE2, without lookaround, backreferences or counts above 1000 (${message})`,
      {
        cause,
      },
    );
  }
}
