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
