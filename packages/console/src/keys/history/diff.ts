import { hexLines } from '../../lib/hex.js';
import { indented } from '../../lib/json-text.js';
import { commonEnds, endingNames, pairLines, splitLines } from '../../lib/lines.js';
import type { Line, LinePair } from '../../lib/lines.js';
import { firstDifference, stringIn } from '../../lib/value.js';
import type { Value } from '../../lib/value.js';

/** A line, split around the part that differs from the line beside it. Its ending is named if that differs too. */
export type Cell = readonly [head: string, changed: string, tail: string, ending?: string];

export type DiffRow =
  | { readonly kind: 'same' | 'changed'; readonly before: Cell | null; readonly after: Cell | null }
  | { readonly kind: 'skipped'; readonly lines: number };

/** Undefined: there is no value. */
interface Values {
  readonly before: Value | undefined;
  readonly after: Value | undefined;
}

export const comparedBytesMax = 256;

/** More lines would block the page. Such a string is compared as one line of JSON. */
const textLinesMax = 200_000;

const bytesPerLine = 8;
const contextLines = 3;
const contextLengthMax = 200;
const changedLengthMax = 2000;

/**
 * Compares two values side by side: strings by their own lines if one has several, other JSON after indenting it, since
 * programs mostly store a single line, and bytes in hex from their first difference on.
 */
export function diffRows({ before, after }: Values): DiffRow[] {
  const texts = [stringIn(before), stringIn(after)];
  const lineCount = Math.max(...texts.map((text = '') => text.split(/\r\n|\r|\n/, textLinesMax + 1).length));
  const isText = lineCount > 1 && lineCount <= textLinesMax;
  // Only strings have line endings to compare.
  const hasEndings = [before, after].every((value, side) => value === undefined || texts[side] !== undefined);
  const difference = typeof before === 'object' && typeof after === 'object' ? firstDifference(before, after) : 0;
  const from = Math.max(0, Math.floor(difference / bytesPerLine) - 1) * bytesPerLine;
  const [one = [], other = []] = [before, after].map((value, side) => {
    const text = texts[side];
    const lines = isText && text !== undefined ? linesOfText(text) : linesOf(value, from);
    return hasEndings ? lines : lines.map((line): Line => ({ ...line, ending: '\n' }));
  });
  return folded(pairLines(one, other).pairs);
}

function linesOfText(text: string): Line[] {
  return splitLines(text).filter((line) => line.text !== '' || line.ending !== '');
}

function linesOf(value: Value | undefined, from: number): Line[] {
  if (value === undefined) {
    return [];
  }
  const lines =
    typeof value === 'string'
      ? indented(value.trim()).split(/\r?\n/)
      : hexLines(value, { from, count: comparedBytesMax, width: bytesPerLine });
  return lines.map((text) => ({ text, ending: '\n' }));
}

function folded(pairs: readonly LinePair[]): DiffRow[] {
  const rows: DiffRow[] = [];
  let from = 0;
  while (from < pairs.length) {
    let until = from;
    while (isSame(pairs[until])) {
      until += 1;
    }
    const skipped = until - from - 2 * contextLines;
    if (skipped > contextLines) {
      rows.push(...pairs.slice(from, from + contextLines).map(rowOf), { kind: 'skipped', lines: skipped });
      from = until - contextLines;
    }
    rows.push(...pairs.slice(from, until + 1).map(rowOf));
    from = until + 1;
  }
  return rows;
}

function isSame([before, after]: LinePair = [undefined, undefined]): boolean {
  return before !== undefined && before.text === after?.text && before.ending === after.ending;
}

function rowOf(pair: LinePair): DiffRow {
  const [before, after] = pair;
  return { kind: isSame(pair) ? 'same' : 'changed', before: cellOf(before, after), after: cellOf(after, before) };
}

function cellOf(line: Line | undefined, other: Line | undefined): Cell | null {
  if (line === undefined) {
    return null;
  }
  const parts = split(line.text, other?.text ?? line.text);
  return line.ending === (other?.ending ?? '\n') ? parts : [...parts, endingNames[line.ending]];
}

/** Long lines are cut around the difference, which stays visible even in a string of 1 MiB. */
function split(line: string, other: string): readonly [string, string, string] {
  if (other === line) {
    return [shortened(line, changedLengthMax), '', ''];
  }
  const { head, tail } = commonEnds(line.length, other.length, (at) =>
    at < 0 ? line.at(at) === other.at(at) : line.codePointAt(at) === other.codePointAt(at),
  );
  const until = characterEnd(line, line.length - tail);
  return [
    shortened(line.slice(0, head), contextLengthMax),
    shortened(line.slice(head, until), changedLengthMax),
    shortened(line.slice(until), contextLengthMax),
  ];
}

function shortened(text: string, lengthMax: number): string {
  if (text.length <= lengthMax) {
    return text;
  }
  return `${text.slice(0, characterEnd(text, lengthMax / 2))} […] ${text.slice(characterEnd(text, text.length - lengthMax / 2))}`;
}

/** Moves an index out of the middle of a surrogate pair. */
function characterEnd(text: string, index: number): number {
  return (text.codePointAt(index - 1) ?? 0) > 0xffff ? index + 1 : index;
}
