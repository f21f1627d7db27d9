import { setImmediate as nextTurn } from 'node:timers/promises';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import type { Settings } from '../../../src/config/table/settings.js';
import type { RaftService } from '../../../src/consensus/raft.service.js';
import { Deferred } from '../../../src/lib/deferred.js';
import { Deadline } from '../../../src/services/call/call.js';
import { BulkWrites } from '../../../src/services/gateway/bulk-writes.js';

const KIB = 1024;

beforeEach(() => {
  // Parsing rests after a slow turn, which a busy machine can cause.
  jest.spyOn(performance, 'now').mockReturnValue(0);
});

afterEach(() => {
  jest.restoreAllMocks();
});

function setUp(proposalsPendingMax = 384) {
  const settings = { proposalsPendingMax, proposalsPendingBytesMax: 2048 * KIB } as Settings;
  const raft = { noteRefusal: () => undefined, hasWideEntry: false };
  const bulk = new BulkWrites(raft as unknown as RaftService, settings);
  const running = new Map<string, Deferred<void>>();
  const send = (name: string, body: Uint8Array, { timeoutMs = 60_000, isGone = false } = {}) =>
    bulk.inTurn({ body, deadline: new Deadline(timeoutMs), isGone: () => isGone }, 'members', () => {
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
    await nextTurn();
    return names;
  };
  return { bulk, raft, send, finish };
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

test('a wide body is not parsed behind a wide entry, and is refused if that lasts', async () => {
  // This wait reads the clock.
  jest.restoreAllMocks();
  const { bulk, raft } = setUp();
  const parsesBehindEntry = (body: Uint8Array, timeoutMs = 60_000) =>
    bulk.inTurn({ body, deadline: new Deadline(timeoutMs), isGone: () => false }, 'members', () =>
      Promise.resolve(raft.hasWideEntry),
    );
  raft.hasWideEntry = true;
  expect(await parsesBehindEntry(value(1024))).toBe(true);
  await expect(parsesBehindEntry(tinyKeys(200), 40)).rejects.toMatchObject({ code: 'OVERLOADED' });
  const patient = parsesBehindEntry(tinyKeys(200));
  await nextTurn();
  raft.hasWideEntry = false;
  expect(await patient).toBe(false);
});
