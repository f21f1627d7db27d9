import { setImmediate as nextTurn } from 'node:timers/promises';
import { afterEach, expect, jest, test } from '@jest/globals';
import type { Settings } from '../../../src/platform/config/table/settings.js';
import { SliceScheduler } from '../../../src/consensus/loop/slice-scheduler.js';
import type { RaftService } from '../../../src/consensus/raft.service.js';
import { Deferred } from '../../../src/shared/lib/deferred.js';
import { Deadline } from '../../../src/services/context/request-context.js';
import { Admission } from '../../../src/services/gateway/admission.js';

const KIB = 1024;

function setUp(proposalsPendingMax = 384, scheduler = new SliceScheduler({ nowMs: () => 0 })) {
  const settings = { proposalsPendingMax, proposalsPendingBytesMax: 2048 * KIB } as Settings;
  const raft = { recordRefusal: () => undefined };
  const admission = new Admission(raft as unknown as RaftService, scheduler, settings);
  const running = new Map<string, Deferred<void>>();
  const send = (name: string, body: Uint8Array, { timeoutMs = 60_000, isGone = false } = {}) =>
    admission.admitBody({ body, deadline: new Deadline(timeoutMs), isGone: () => isGone }, 'keys', () => {
      const done = new Deferred<void>();
      running.set(name, done);
      return done.promise;
    });
  /** Ends the running writes. @returns Their names. */
  const finish = async () => {
    const names = [...running.keys()];
    for (const done of running.values()) {
      done.resolve();
    }
    running.clear();
    await nextTurn();
    while (scheduler.queuedCount('parse') > 0) {
      await nextTurn();
    }
    return names;
  };
  return { admission, send, finish };
}

const value = (kib: number) => Buffer.alloc(kib * KIB, 'x');
const tinyKeys = (kib: number) => Buffer.alloc(kib * KIB, '"abc":1,');

test('a body of tiny keys takes the room of many values of its size, and small writes never wait', async () => {
  const { send, finish } = setUp();
  void Promise.all([send('a', value(100)), send('b', value(100)), send('c', tinyKeys(100)), send('d', tinyKeys(100))]);
  void send('small', tinyKeys(4));
  expect([await finish(), await finish()]).toEqual([['a', 'b', 'c', 'small'], ['d']]);
});

test('cheap writes overtake an expensive one by at most its own cost', async () => {
  const { send, finish } = setUp(2);
  void Promise.all([send('first', value(10)), send('large', value(25)), send('a', value(10))]);
  const order = await finish();
  for (const name of ['b', 'c']) {
    void send(name, value(10));
    order.push(...(await finish()));
  }
  expect([...order, ...(await finish()), ...(await finish())]).toEqual(['first', 'a', 'b', 'large', 'c']);
});

test('a write is refused unparsed after half of its timeout, when too many wait, or when its client is gone', async () => {
  const { send, finish } = setUp(2);
  const overloaded = { code: 'OVERLOADED' };
  void send('first', value(10));
  await expect(send('late', value(10), { timeoutMs: 10 })).rejects.toMatchObject(overloaded);
  const gone = send('gone', value(10), { isGone: true }).catch((error: unknown) => error);
  void send('patient', value(10));
  await expect(send('surplus', value(10))).rejects.toMatchObject(overloaded);
  expect([await finish(), await finish()]).toEqual([['first'], ['patient']]);
  expect(await gone).toMatchObject(overloaded);
});

test('a write that has room, but finds the event loop busy until its deadline, returns the room', async () => {
  const scheduler = new SliceScheduler({ nowMs: () => 0 });
  scheduler.enqueue = () => undefined;
  const { send, finish } = setUp(2, scheduler);
  void send('first', value(10));
  const late = send('late', value(10), { timeoutMs: 10 }).catch((error: unknown) => error);
  await finish();
  expect(await late).toMatchObject({ code: 'OVERLOADED' });
  void send('a', value(10));
  expect(await finish()).toEqual(['a']);
});

test('batches do not wait for bulk writes, and one that fails returns its room', async () => {
  const { admission, send } = setUp(2);
  const call = { deadline: new Deadline(10), isGone: () => false };
  void send('bulk', value(10));
  await expect(admission.admitBatch(call, 2, () => Promise.reject(new Error('lost')))).rejects.toThrow('lost');
  expect(await admission.admitBatch(call, 2, () => Promise.resolve('written'))).toBe('written');
});

afterEach(() => {
  jest.useRealTimers();
});

test.each([
  [1600, 5000],
  [3000, 5000],
  [1600, 2000],
])('at four times the capacity, batches of %d ms finish within %d ms or are refused', async (writeMs, timeoutMs) => {
  jest.useFakeTimers();
  const scheduler = new SliceScheduler({ nowMs: () => 0 });
  scheduler.enqueue = (_kind, step) => void Promise.resolve().then(step);
  const { admission } = setUp(400, scheduler);
  const write = () => new Promise((resolve) => setTimeout(resolve, writeMs));
  const ends: Promise<{ isWritten: boolean; ms: number }>[] = [];
  // Eight batches of 50 writes fit at a time.
  for (let count = 0; count < 20 * 32; count += 1) {
    const startMs = performance.now();
    const end = (isWritten: boolean) => () => ({ isWritten, ms: performance.now() - startMs });
    const call = { deadline: new Deadline(timeoutMs), isGone: () => false };
    ends.push(admission.admitBatch(call, 50, write).then(end(true), end(false)));
    await jest.advanceTimersByTimeAsync(writeMs / 32);
  }
  await jest.advanceTimersByTimeAsync(2 * timeoutMs);
  const late = (await Promise.all(ends)).slice(10 * 32);
  const [written, refused] = [late.filter(({ isWritten }) => isWritten), late.filter(({ isWritten }) => !isWritten)];
  expect(written.length).toBeGreaterThan(0.9 * 10 * 8);
  expect(Math.max(...written.map(({ ms }) => ms))).toBeLessThan(timeoutMs);
  expect(refused.filter(({ ms }) => ms < 100).length).toBeGreaterThan(0.8 * refused.length);
});
