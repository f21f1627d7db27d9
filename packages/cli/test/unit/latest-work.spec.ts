import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { Deferred } from '../../../../src/shared/lib/deferred.js';
import { LatestWork } from '../../src/sync/latest-work.js';

beforeEach(() => {
  jest.useFakeTimers({ now: 0 });
});

afterEach(() => {
  jest.useRealTimers();
});

function start(work: (input: string) => Promise<void>) {
  const [attempts, failures, stop] = [[] as string[], [] as unknown[], new AbortController()];
  const latest = new LatestWork(
    (input: string) => {
      attempts.push(`${input} at ${Date.now() / 1000}`);
      return work(input);
    },
    stop.signal,
    (_error, retry) => failures.push(retry),
  );
  return { latest, attempts, failures, stop };
}

const fail = (): Promise<void> => Promise.reject(new Error('failed'));

it('works on one input at a time, and skips those that were replaced meanwhile', async () => {
  const first = new Deferred<void>();
  const { latest, attempts } = start(() => first.promise);
  ['a', 'b', 'c'].forEach((input) => {
    latest.submit(input);
  });
  await jest.advanceTimersByTimeAsync(5000);
  first.resolve();
  await latest.idle;
  expect(attempts).toEqual(['a at 0', 'c at 5']);
});

it('retries with a pause that grows to 30 seconds, and starts a new input at once', async () => {
  const { latest, attempts, failures } = start(fail);
  latest.submit('a');
  await jest.advanceTimersByTimeAsync(100_000);
  latest.submit('b');
  await jest.advanceTimersByTimeAsync(2000);
  expect(attempts).toEqual([...[0, 1, 3, 7, 15, 31, 61, 91].map((at) => `a at ${at}`), 'b at 100', 'b at 101']);
  expect(failures.slice(0, 2)).toEqual([
    { isFirst: true, pauseMs: 1000 },
    { isFirst: false, pauseMs: 2000 },
  ]);
});

it('never retries an input that was replaced while it failed', async () => {
  const { latest, attempts } = start((input) => (input === 'old' ? fail() : Promise.resolve()));
  latest.submit('old');
  latest.submit('new');
  await jest.advanceTimersByTimeAsync(100_000);
  expect(attempts).toEqual(['old at 0', 'new at 0']);
});

it('leaves no timer once it is stopped', async () => {
  const { latest, attempts, stop } = start(fail);
  latest.submit('a');
  await latest.idle;
  stop.abort();
  expect(jest.getTimerCount()).toBe(0);
  latest.submit('b');
  expect(attempts).toEqual(['a at 0']);
});
