/** The index of the last string that is not above `text`; -1 if all are above it. */
export function floorIndex(sorted: readonly string[], text: string): number {
  let from = 0;
  let until = sorted.length;
  while (from < until) {
    const middle = (from + until) >>> 1;
    if (text < (sorted[middle] ?? '')) {
      until = middle;
    } else {
      from = middle + 1;
    }
  }
  return from - 1;
}

interface AsciiText {
  readonly bytes: Uint8Array;
  readonly from: number;
  readonly until: number;
}

/** Like {@link floorIndex}. @param guess - This index and the next are tried first. They need not exist. */
export function asciiFloorIndex(sorted: readonly string[], text: AsciiText, guess: number): number {
  let from = 0;
  let until = sorted.length;
  for (
    let middle = Math.min(guess, until - 1);
    from < until;
    middle = from === guess + 1 ? from : (from + until) >>> 1
  ) {
    if (isBelow(text, sorted[middle] ?? '')) {
      until = middle;
    } else {
      from = middle + 1;
    }
  }
  return from - 1;
}

function isBelow({ bytes, from, until }: AsciiText, other: string): boolean {
  const length = Math.min(until - from, other.length);
  for (let index = 0; index < length; index += 1) {
    const difference = (bytes[from + index] ?? 0) - other.charCodeAt(index);
    if (difference !== 0) {
      return difference < 0;
    }
  }
  return length < other.length;
}

/** The prefixes that no other one covers, sorted. */
export function widestPrefixes(prefixes: readonly string[]): string[] {
  const widest: string[] = [];
  for (const prefix of prefixes.toSorted()) {
    if (coveringPrefix(widest, prefix) === undefined) {
      widest.push(prefix);
    }
  }
  return widest;
}

/** The prefix with which `text` begins, by binary search. @param widest - A result of {@link widestPrefixes}. */
export function coveringPrefix(widest: readonly string[], text: string): string | undefined {
  const index = floorIndex(widest, text);
  const prefix = index < 0 ? undefined : widest[index];
  return prefix !== undefined && text.startsWith(prefix) ? prefix : undefined;
}
