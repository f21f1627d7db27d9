import { diffArrays } from 'diff';

export const endingNames = { '\n': 'LF', '\r\n': 'CRLF', '\r': 'CR', '': 'no newline' } as const;

export type Ending = keyof typeof endingNames;

export interface Line {
  readonly text: string;
  readonly ending: Ending;
}

/** A line and what became of it. One side is missing where a line was added or removed. */
export type LinePair = readonly [before: Line | undefined, after: Line | undefined];

/** Beyond this the search for a minimal diff would block the page. */
const searchLimits = { maxEditLength: 1000, timeout: 500 };

export function isMultiLine(text: string): boolean {
  return /[\r\n]/.test(text);
}

/** The last line has no ending, and is empty if the text ends with a newline. */
export function splitLines(text: string): Line[] {
  const parts = text.split(/(\r\n|\r|\n)/);
  return Array.from({ length: (parts.length + 1) / 2 }, (_, index) => ({
    text: parts[2 * index] ?? '',
    ending: (parts[2 * index + 1] ?? '') as Ending,
  }));
}

/** The line endings that occur in a text, the most frequent first. */
export function endingsOf(text: string): Ending[] {
  const counts = new Map<Ending, number>();
  for (const ending of (text.match(/\r\n|\r|\n/g) ?? []) as Ending[]) {
    counts.set(ending, (counts.get(ending) ?? 0) + 1);
  }
  return [...counts].sort(([, one], [, other]) => other - one).map(([ending]) => ending);
}

/** Such as `line 2, column 7`, counting from 1. */
export function placeOf(text: string, offset: number): string {
  const lines = splitLines(text.slice(0, offset));
  return `line ${lines.length}, column ${(lines.at(-1)?.text.length ?? 0) + 1}`;
}

/**
 * Aligns two versions by the text of their lines, whatever the endings.
 *
 * @returns `isMinimal` is false if they differ too much: the lines between the first and the last difference are then paired by position.
 */
export function pairLines(
  before: readonly Line[],
  after: readonly Line[],
): { readonly pairs: LinePair[]; readonly isMinimal: boolean } {
  const { head, tail } = commonEnds(before.length, after.length, (at) => before.at(at)?.text === after.at(at)?.text);
  const [removed, added] = [before.slice(head, before.length - tail), after.slice(head, after.length - tail)];
  const middle = removed.length === 0 || added.length === 0 ? byPosition(removed, added) : byDiff(removed, added);
  const pairs = byPosition(before.slice(0, head), after.slice(0, head)).concat(
    middle ?? byPosition(removed, added),
    byPosition(before.slice(before.length - tail), after.slice(after.length - tail)),
  );
  return { pairs, isMinimal: middle !== undefined };
}

/** How many elements two sequences share at their start and at their end. @param isEqualAt - A negative index counts from the end. */
export function commonEnds(
  length: number,
  otherLength: number,
  isEqualAt: (index: number) => boolean,
): { readonly head: number; readonly tail: number } {
  const shorter = Math.min(length, otherLength);
  let head = 0;
  while (head < shorter && isEqualAt(head)) {
    head += 1;
  }
  let tail = 0;
  while (head + tail < shorter && isEqualAt(-1 - tail)) {
    tail += 1;
  }
  return { head, tail };
}

function byDiff(before: Line[], after: Line[]): LinePair[] | undefined {
  const parts = diffArrays(before, after, { ...searchLimits, comparator: (one, other) => one.text === other.text });
  let position = 0;
  return parts?.flatMap(({ added, removed, value }, index) => {
    if (added) {
      return parts[index - 1]?.removed ? [] : byPosition([], value);
    }
    const own = before.slice(position, (position += value.length));
    const next = parts[index + 1];
    const replacement = next?.added ? next.value : [];
    return byPosition(own, removed ? replacement : value);
  });
}

function byPosition(before: readonly Line[], after: readonly Line[]): LinePair[] {
  return Array.from({ length: Math.max(before.length, after.length) }, (_, index) => [before[index], after[index]]);
}
