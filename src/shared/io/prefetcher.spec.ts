import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { Prefetcher } from './prefetcher.js';

let prefetcher: Prefetcher;
let known: Set<string>;
let failing: string[];
let isIdle: boolean;
/** The names that were looked up, each with its time. */
let lookups: string[];

beforeEach(() => {
  jest.useFakeTimers();
  [known, failing, lookups, isIdle] = [new Set(['own']), [], [], true];
  const resolve = (name: string) => {
    lookups.push(`${name} ${performance.now()}`);
    if (failing.includes(name)) {
      return Promise.reject(new Error('EAI_AGAIN'));
    }
    known.add(name);
    return Promise.resolve([]);
  };
  prefetcher = new Prefetcher(
    { resolve, hasAddresses: (name) => known.has(name) },
    ['own', 'a', 'b'],
    () => isIdle,
    globalThis,
  );
});

afterEach(() => {
  jest.useRealTimers();
});

it('looks up the unknown names once, and leaves no timer', async () => {
  prefetcher.start('now');
  await jest.advanceTimersByTimeAsync(0);
  prefetcher.start('now');
  expect([lookups, jest.getTimerCount()]).toEqual([['a 0', 'b 0'], 0]);
});

it('starts no lookup for a short program unless it is told to hurry', async () => {
  prefetcher.start('later');
  await jest.advanceTimersByTimeAsync(500);
  expect(lookups).toEqual([]);
  prefetcher.start('now');
  await jest.advanceTimersByTimeAsync(5000);
  expect(lookups).toEqual(['a 500', 'b 500']);
});

it.each([
  [120, 150],
  [5000, 1000],
])('with a program that is busy for %d ms, the lookups begin after %d ms', async (busyMs, expectedMs) => {
  isIdle = false;
  prefetcher.start('whenIdle');
  await jest.advanceTimersByTimeAsync(busyMs);
  isIdle = true;
  await jest.advanceTimersByTimeAsync(1000);
  expect(lookups).toEqual([`a ${expectedMs}`, `b ${expectedMs}`]);
});

it('repeats a failed lookup with growing pauses until it succeeds', async () => {
  failing = ['b'];
  prefetcher.start('later');
  await jest.advanceTimersByTimeAsync(30_000);
  failing = [];
  await jest.advanceTimersByTimeAsync(60_000);
  expect(lookups).toEqual(['a 1000', ...[1, 2, 4, 8, 16, 26, 36].map((seconds) => `b ${seconds * 1000}`)]);
});

it('looks up a name again that has lost its addresses', async () => {
  prefetcher.start('now');
  await jest.advanceTimersByTimeAsync(10);
  known.delete('a');
  prefetcher.start('now');
  await jest.advanceTimersByTimeAsync(0);
  expect(lookups.slice(2)).toEqual(['a 10']);
});

it('stays stopped', async () => {
  failing = ['a', 'b'];
  prefetcher.start('now');
  jest.advanceTimersByTime(0);
  prefetcher.stop();
  prefetcher.start('now');
  await jest.advanceTimersByTimeAsync(60_000);
  expect(lookups).toEqual(['a 0']);
});
