import type { CodeOptions } from 'ajv';
import { RE2JS } from 're2js';

/** Most characters that the patterns of one schema may have with their counted repetitions written out, as RE2 compiles them. */
const expandedLengthMax = 50_000;

/** An escape, a character class, a counted repetition, or one character. */
const tokens = /\\[pPux]\{\w+\}|\\.|\[(?:\\.|[^\]\\])*\]|\{(\d+)(?:,(\d*))?\}|./gs;

/** The memory of a compiled pattern, as measured on Node.js 20. */
const estimatedBytes = { base: 6144, perInstruction: 128, perUnicodeClass: 16_384 } as const;

/** Finds a pattern that another schema has compiled. */
export type PatternLookup = (source: string) => Pattern | undefined;

/** Ajv's regular expressions for one schema. `patterns` collects those that Ajv asks for. */
export function linearPatterns(sharedPattern: PatternLookup): {
  readonly regExp: NonNullable<CodeOptions['regExp']>;
  readonly patterns: ReadonlyMap<string, Pattern>;
} {
  const patterns = new Map<string, Pattern>();
  let length = 0;
  const engine = (source: string): Pattern => {
    length += patterns.has(source) ? 0 : expandedLength(source);
    if (!(length <= expandedLengthMax)) {
      throw new Error('its patterns repeat too much; use minLength and maxLength instead of large counts');
    }
    const pattern = patterns.get(source) ?? sharedPattern(source) ?? new Pattern(source);
    patterns.set(source, pattern);
    return pattern;
  };
  return { regExp: Object.assign(engine, { code: 're2js' }), patterns };
}

/** A regular expression that matches in linear time. */
export class Pattern {
  private readonly expression: RE2JS;
  private readonly programBytes: number;

  constructor(readonly source: string) {
    const { base, perInstruction, perUnicodeClass } = estimatedBytes;
    this.expression = compile(source);
    const unicodeClasses = source.match(/\\p/gi)?.length ?? 0;
    this.programBytes = base + this.expression.programSize() * perInstruction + unicodeClasses * perUnicodeClass;
  }

  /** An estimate of its memory. That grows by up to 8 MiB, since re2js builds an automaton while it matches. */
  get bytes(): number {
    const { dfa } = this.expression.re2();
    return this.programBytes + dfa.maxMem - dfa.memBudget;
  }

  test(text: string): boolean {
    return this.expression.test(text);
  }

  /** Ajv takes expressions with the same string for the same one. */
  toString(): string {
    return this.source;
  }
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
