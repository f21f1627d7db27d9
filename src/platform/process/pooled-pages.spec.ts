import { expect, it } from '@jest/globals';
import { PooledPages } from './pooled-pages.js';

it.each([
  ['once after the heap has shrunk', [50, 150, 50, 50, 50, 50, 50], [2]],
  ['nothing within the tolerance', [50, 114, 50], []],
  ['only when the heap is small', [300, 150, 90], [2]],
  ['at most once a minute', [150, 50, 150, 50, 50], [1, 4]],
])('releases %s', (_name, heapMib, expected) => {
  const released: number[] = [];
  let sample = 0;
  const heap = { bytes: () => (heapMib[sample] ?? 0) * 2 ** 20, release: () => released.push(sample) };
  const pages = new PooledPages(64 * 2 ** 20, heap);
  for (; sample < heapMib.length; sample += 1) {
    pages.maybeRelease(sample * 20_000);
  }
  expect(released).toEqual(expected);
});
