import { printParseErrorCode, visit } from 'jsonc-parser';
import type { JSONVisitor, ParseErrorCode } from 'jsonc-parser';
import { valueDepthMax } from '../../../../src/shared/rules/limits.js';
import type { SourceDocument, SourceText } from './source-text.js';

const causes: Readonly<Partial<Record<ReturnType<typeof printParseErrorCode>, string>>> = {
  InvalidSymbol: 'Unexpected text. Put names and strings in straight double quotes, and indent with spaces or tabs',
  InvalidCharacter: 'A string contains a tab or another control character. Escape it',
  InvalidEscapeCharacter: 'Invalid escape sequence. Write a backslash as \\\\',
  EndOfFileExpected: 'Text follows the end of the document',
};

/** Reads JSON, which may have comments and trailing commas. */
export function jsonDocuments(source: SourceText): SourceDocument[] {
  const visitor = new JsonChecker(source);
  visit(source.text, visitor, { allowTrailingComma: true, allowEmptyContent: true });
  let json = '';
  let end = 0;
  for (const { offset, length } of visitor.extensions.sort((one, other) => one.offset - other.offset)) {
    json += source.text.slice(end, offset);
    end = offset + length;
  }
  json = (json + source.text.slice(end)).trim();
  return json === '' ? [] : [{ offset: 0, toJson: () => json }];
}

/** The library calls the handlers without `this`. */
class JsonChecker implements JSONVisitor {
  /** The comments and trailing commas. */
  readonly extensions: { readonly offset: number; readonly length: number }[] = [];
  /** The names so far of each open object or array. */
  private readonly open: Set<string>[] = [];
  /** The offset of a separator that no value has followed yet. */
  private separator: number | null = null;

  constructor(private readonly source: SourceText) {}

  readonly onObjectBegin = (offset: number): void => {
    this.separator = null;
    if (this.open.push(new Set()) > valueDepthMax) {
      throw this.source.failure(offset, `the document is nested deeper than ${valueDepthMax} levels.`);
    }
  };

  readonly onObjectEnd = (): void => {
    if (this.separator !== null) {
      this.extensions.push({ offset: this.separator, length: 1 });
    }
    this.separator = null;
    this.open.pop();
  };

  readonly onArrayBegin = this.onObjectBegin;
  readonly onArrayEnd = this.onObjectEnd;

  readonly onObjectProperty = (name: string, offset: number): void => {
    const names = this.open.at(-1);
    if (names?.has(name) === true) {
      throw this.source.duplicate(offset, name);
    }
    this.source.checkString(offset, name);
    names?.add(name);
  };

  readonly onLiteralValue = (value: unknown, offset: number): void => {
    this.separator = null;
    this.source.checkString(offset, value);
    if (typeof value === 'number' && !Number.isFinite(value)) {
      this.source.warn(offset, 'JavaScript reads this number as Infinity. Quote it to store a string.');
    }
  };

  readonly onSeparator = (_character: string, offset: number): void => {
    this.separator = offset;
  };

  readonly onComment = (offset: number, length: number): void => {
    this.extensions.push({ offset, length });
  };

  readonly onError = (error: ParseErrorCode, offset: number): never => {
    if (/^-?(?:NaN|Infinity)\b/.test(this.source.text.slice(offset))) {
      throw this.source.failure(offset, 'JSON has no NaN or Infinity. Write null, or quote it to store a string.');
    }
    const code = printParseErrorCode(error);
    const cause = causes[code] ?? code.replace(/\B[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);
    throw this.source.failure(offset, `invalid JSON. ${cause}.`);
  };
}
