import { diffArrays } from 'diff';
import { indented } from '../../lib/json-text.js';

/** A line, split around the part that differs from the line beside it. */
export type Line = readonly [head: string, changed: string, tail: string];

export type DiffRow =
  | { readonly kind: 'same' | 'changed'; readonly before: Line | null; readonly after: Line | null }
  | { readonly kind: 'skipped'; readonly lines: number };

const contextLines = 3;
const contextLengthMax = 200;
const changedLengthMax = 2000;

/** Beyond this the search for a minimal diff would block the page, and lines are paired by position instead. */
const searchLimits = { maxEditLength: 1000, timeout: 500 };

/** Compares two JSON texts side by side. Both are indented first, since programs mostly store a single line. */
export function diffRows(texts: { readonly before: string; readonly after: string }): DiffRow[] {
  const [before, after] = [linesOf(texts.before), linesOf(texts.after)];
  const parts = diffArrays(before, after, searchLimits);
  if (parts === undefined) {
    return paired(before, after);
  }
  return parts.flatMap(({ added, removed, value }, index) => {
    const [previous, next] = [parts[index - 1], parts[index + 1]];
    if (removed) {
      return paired(value, next?.added ? next.value : []);
    }
    if (added) {
      return previous?.removed ? [] : paired([], value);
    }
    return unchanged(value);
  });
}

function linesOf(text: string): string[] {
  return text === '' ? [] : indented(text.trim()).split(/\r?\n/);
}

function unchanged(lines: readonly string[]): DiffRow[] {
  const skipped = lines.length - 2 * contextLines;
  if (skipped <= contextLines) {
    return paired(lines, lines);
  }
  return [
    ...unchanged(lines.slice(0, contextLines)),
    { kind: 'skipped', lines: skipped },
    ...unchanged(lines.slice(-contextLines)),
  ];
}

function paired(before: readonly string[], after: readonly string[]): DiffRow[] {
  return Array.from({ length: Math.max(before.length, after.length) }, (_, index) => ({
    kind: before[index] === after[index] ? 'same' : 'changed',
    before: split(before[index], after[index]),
    after: split(after[index], before[index]),
  }));
}

/** Long lines are cut around the difference, which stays visible even in a string of 1 MiB. */
function split(line: string | undefined, other: string | undefined): Line | null {
  if (line === undefined) {
    return null;
  }
  if (other === undefined || other === line) {
    return [shortened(line, changedLengthMax), '', ''];
  }
  const shorter = Math.min(line.length, other.length);
  let head = 0;
  while (head < shorter && line.codePointAt(head) === other.codePointAt(head)) {
    head += 1;
  }
  let tail = 0;
  while (head + tail < shorter && line.at(-1 - tail) === other.at(-1 - tail)) {
    tail += 1;
  }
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
