import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { RaftdbError } from 'raftdb-client';
import { Poller } from './poller.js';

beforeEach(() => {
  jest.useFakeTimers({ now: 0 });
});
afterEach(() => {
  jest.useRealTimers();
});

it('sends one request at a time, and ignores the response to a superseded one', async () => {
  const pending: ((data: string) => void)[] = [];
  const onData = jest.fn();
  const poller = new Poller({
    load: () => new Promise((resolve) => pending.push(resolve)),
    intervalMs: 1000,
    onData,
    onError: onData,
  });
  void poller.start();
  await jest.advanceTimersByTimeAsync(5000);
  expect(pending).toHaveLength(1);
  void poller.start();
  pending[1]?.('new');
  pending[0]?.('old');
  await jest.advanceTimersByTimeAsync(1000);
  expect(onData.mock.calls).toEqual([['new']]);
  expect(pending).toHaveLength(3);
});

it('waits as long as a 429 asks, and sends nothing once stopped', async () => {
  const error = new RaftdbError('', { code: 'TOO_MANY_REQUESTS', status: 429, details: { retryAfter: 10 } });
  const load = jest.fn(() => Promise.reject(error));
  const poller = new Poller({ load, intervalMs: 1000, onData: jest.fn(), onError: jest.fn() });
  await poller.start();
  await jest.advanceTimersByTimeAsync(15_000);
  poller.stop();
  await jest.advanceTimersByTimeAsync(60_000);
  expect(load).toHaveBeenCalledTimes(2);
});

it.each([
  ['succeeds', () => 'data'],
  ['fails', () => Promise.reject(new Error('timeout'))],
])('rests in proportion to a costly load that %s', async (_, result) => {
  const load = jest.fn(() => new Promise((resolve) => setTimeout(resolve, 500)).then(result));
  void new Poller({ load, intervalMs: 1000, isCostly: true, onData: jest.fn(), onError: jest.fn() }).start();
  await jest.advanceTimersByTimeAsync(5499);
  expect(load).toHaveBeenCalledTimes(1);
  await jest.advanceTimersByTimeAsync(1);
  expect(load).toHaveBeenCalledTimes(2);
});
