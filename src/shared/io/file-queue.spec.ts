import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { FileQueue } from './file-queue.js';

const taking = (ms: number) => () => new Promise((resolve) => setTimeout(resolve, ms, 'done'));
const hung = expect.stringContaining('/a has not responded');

beforeEach(() => {
  jest.useFakeTimers();
});

afterEach(() => {
  jest.useRealTimers();
});

it('runs slow operations in turn, and does not count their time in the queue', async () => {
  const queue = new FileQueue();
  const startMs = Date.now();
  const ends = ['/a', '/b', '/c'].map((path) => queue.run(path, taking(4000)).then(() => Date.now() - startMs));
  await jest.runAllTimersAsync();
  expect(await Promise.all(ends)).toEqual([4000, 8000, 12_000]);
});

it('names a hung file to all callers, piles nothing up behind it, and works again afterwards', async () => {
  const queue = new FileQueue();
  const other = jest.fn(() => Promise.resolve('other'));
  const early = [queue.run('/a', taking(60_000)).catch(String), queue.run('/b', other).catch(String)];
  await jest.advanceTimersByTimeAsync(5000);
  expect(await Promise.all([...early, queue.run('/c', other).catch(String)])).toEqual([hung, hung, hung]);
  await FileQueue.drainAll();
  expect(FileQueue.blockedPaths).toEqual(['/a']);
  await jest.runAllTimersAsync();
  expect([other.mock.calls, FileQueue.blockedPaths]).toEqual([[], []]);
  expect(await queue.run('/b', other)).toBe('other');
});

it('tells a caller with a listener once, and gives it the late result', async () => {
  const queue = new FileQueue();
  const heard: string[] = [];
  const results = ['/a', '/b'].map((path) => queue.run(path, taking(60_000), ({ message }) => heard.push(message)));
  await jest.runAllTimersAsync();
  expect([...heard, ...(await Promise.all(results))]).toEqual([hung, hung, 'done', 'done']);
});
