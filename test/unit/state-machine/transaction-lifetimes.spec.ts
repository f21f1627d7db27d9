import { describe, expect, test } from '@jest/globals';
import { decodeText, encodeText } from '../../../src/shared/lib/bytes.js';
import { transactionReadBytesMax } from '../../../src/shared/rules/limits.js';
import { readLifetimeLevel } from '../../../src/state-machine/index.js';
import type { Command, CommandResult, Operation, PutLifetime } from '../../../src/state-machine/index.js';
import { Driver } from './driver.js';

const once = { idempotency: { key: 'k', fingerprint: 'f', retentionMs: 60_000 } };
const transaction = (...then: Operation[]): Command => ({ kind: 'transaction', if: [], then, else: [] });
const put = (lifetime?: PutLifetime, text = '1'): Operation => ({
  op: 'put',
  key: 'a',
  value: encodeText(text),
  lifetime,
});
const increment: Operation = { op: 'increment', key: 'a', by: 1, min: 0, max: 9, lifetime: { ttlMs: 7000 } };
const get: Operation = { op: 'get', key: 'a' };
const list = (keysOnly: boolean): Operation => ({ op: 'list', prefix: '', after: null, limit: 9, keysOnly });
const reads: Operation[] = [get, list(false), { op: 'txn', if: [], then: [list(true)], else: [] }];
const keep = { ifCreated: { ttlMs: 9000 } };
const leased = '"lease":"0000000000002a"';

function textOf(result: CommandResult): string {
  return result.kind === 'transaction' && result.results !== null ? decodeText(result.results) : result.kind;
}

function lifetimesIn(result: CommandResult): string[] {
  return [...textOf(result).matchAll(/"version":\d+,?([^}]*)/g)].map(([, members = '']) => members);
}

describe.each<[string, Operation[], Operation[], string]>([
  ['a permanent key', [put()], [], ''],
  ['a key with a TTL', [put({ ttlMs: 5000 })], [], '"remainingMs":3000'],
  ['a key with a lease', [put({ lease: 42 })], [], leased],
  ['a key that has expired and is not deleted yet', [put({ ttlMs: 1000 })], [], '"remainingMs":0'],
  ['a key that it has created with a TTL', [], [put({ ttlMs: 8000 })], '"remainingMs":8000'],
  ['a key that it has attached to a lease', [put({ ttlMs: 5000 })], [put({ lease: 42 })], leased],
  ['a key that it has made permanent', [put({ ttlMs: 5000 })], [put()], ''],
  ['a key that it has created with keepTtl', [], [put(keep)], '"remainingMs":9000'],
  ['a key whose TTL it has kept', [put({ ttlMs: 5000 })], [put(keep)], '"remainingMs":3000'],
  ['an expired key whose TTL it has kept', [put({ ttlMs: 1000 })], [put(keep)], '"remainingMs":0'],
  ['a counter that it has created', [], [increment], '"remainingMs":7000'],
  ['a counter that it has incremented', [put({ ttlMs: 5000 })], [increment], '"remainingMs":3000'],
])('a transaction that reads %s', (_name, earlier, writes, expected) => {
  test.each([
    [readLifetimeLevel, expected],
    [readLifetimeLevel - 1, ''],
  ])('at level %i shows %j, also to its retry after a snapshot', (level, shown) => {
    const driver = new Driver(level);
    driver.apply({ kind: 'lease', step: 'grant', id: 42, ttlMs: 60_000 });
    driver.apply(transaction(...earlier));
    driver.timeMs = 2000;
    const command = transaction(...writes, ...reads);
    const result = driver.apply(command, once);
    expect(lifetimesIn(result)).toEqual([shown, shown, shown]);
    driver.store = driver.reloaded();
    driver.timeMs = 2500;
    expect(textOf(driver.apply(command, once))).toBe(textOf(result));
  });
});

test('below its level, the remembered result and the checksum are those of 0.8.0', () => {
  const driver = new Driver(readLifetimeLevel - 1);
  expect(textOf(driver.apply(transaction(put({ ttlMs: 5000 }), get), once))).toBe(
    '[{"revision":1},{"item":{"key":"a","value":1,"createRevision":1,"modRevision":1,"version":1}}]',
  );
  expect(driver.store.checksum()).toBe('13a5165a1e8d0a0f');
});

test.each([
  [readLifetimeLevel, 'transactionTooLarge'],
  [readLifetimeLevel - 1, 'transaction'],
])('at level %i, an item that fills the limit without its lifetime gives %s', (level, kind) => {
  const rest = '{"key":"a","value":,"createRevision":1,"modRevision":1,"version":1}'.length;
  const write = put({ ttlMs: 5000 }, '1'.repeat(transactionReadBytesMax - rest));
  expect(new Driver(level).apply(transaction(write, get)).kind).toBe(kind);
});
