import { beforeEach, expect, test } from '@jest/globals';
import { eraseLevel } from '../../../src/state-machine/index.js';
import type { Command, KeyValueStore, Operation } from '../../../src/state-machine/index.js';
import * as make from '../../support/digests/builders.js';
import { json, padded, put } from '../../support/digests/builders.js';
import { attach, schema } from '../../support/digests/level-6/builders.js';
import { Driver } from './driver.js';

const historyBytes = 20_000;
const leak = json('LEAKED');
let driver: Driver;

const send = (command: Command, key?: string) =>
  driver.apply(command, {
    check: { digest: driver.store.peek().schemas.table.digest, invalid: [] },
    idempotency: key === undefined ? null : { key, fingerprint: 'f', retentionMs: 60_000 },
  });
const erase = (key = 'k') => send({ kind: 'erase', key });
const showsLeak = () =>
  Buffer.concat(Array.from(driver.store.snapshot(), (piece) => Buffer.from(piece))).includes('LEAKED');
const revisionsOf = (key: string, store: KeyValueStore = driver.store) =>
  store
    .read()
    .keyspace.historyReader.changes(key, { before: null, limit: 100, bytesMax: Infinity })
    .changes.map(({ revision }) => revision);
/** The deleted value is too large for the history, which therefore starts again. */
const flood = [put('flood', padded(historyBytes)), make.remove('flood')];
const track = attach(schema({ key: 'k' }, '{}'));

beforeEach(() => {
  driver = new Driver(eraseLevel);
  driver.apply(make.history(historyBytes));
});

test.each<[string, Command[]]>([
  ['overwritten', [put('k', leak), put('k')]],
  ['deleted', [put('k', leak), make.remove('k')]],
  ['deleted with its prefix', [put(['k', 'k2'], json(1)), put('k', leak), make.removePrefix('k')]],
  ['expired', [put('k', leak, { ttlMs: 1000 }), make.expireLeases]],
  ['overwritten among other keys', [put('k', leak), put(['a', 'k', 'z']), put('a')]],
  ['kept as a lasting version', [track, put('k', leak), put('k')]],
  ['kept only as a lasting version', [track, put('k', leak), put('k'), ...flood]],
  ['kept only as a lasting version of a deleted key', [track, put('k', leak), make.remove('k'), ...flood]],
])('a value that was %s leaves the state, and a snapshot of the rest is whole', (_what, commands) => {
  for (const command of commands) {
    driver.timeMs += 1001;
    send(command);
  }
  const current = driver.store.read().keyspace.get('k');
  expect(showsLeak()).toBe(true);

  erase();

  expect(showsLeak()).toBe(false);
  expect(driver.store.read().keyspace.get('k')).toEqual(current);
  const reloaded = driver.reloaded();
  expect([reloaded.checksum(), reloaded.erasedIndex]).toEqual([driver.store.checksum(), commands.length + 3]);
});

test('the history of other keys begins at the last change of the key, and their lasting versions stay', () => {
  [
    attach(schema({ key: 'tracked' }, '{}')),
    put(['other', 'tracked']),
    put(['other', 'tracked', 'k']),
    put('k'),
    put(['other', 'tracked']),
  ].forEach((each) => send(each));

  expect(erase()).toEqual({ kind: 'written', revision: 3 });
  expect([revisionsOf('other'), revisionsOf('tracked'), driver.store.revision()]).toEqual([[4, 2], [4, 2, 1], 4]);
});

test('a key without a change costs no history', () => {
  [put('other'), put('other')].forEach((each) => send(each));

  expect(erase()).toEqual({ kind: 'written', revision: 0 });
  expect(revisionsOf('other')).toEqual([2, 1]);
});

test.each<[string, Operation]>([
  ['read', { op: 'get', key: 'k"\u00fc' }],
  ['listed', make.list('k')],
  ['read in a nested transaction', { op: 'txn', if: [], then: [{ op: 'get', key: 'k"\u00fc' }], else: [] }],
])('a retried transaction that has %s the key gets no results, and is not applied again', (_what, reading) => {
  const counting: Operation = { op: 'increment', key: 'n', by: 1, min: 0, max: 9 };
  const reader = make.transaction([reading, counting]);
  const bystander = make.transaction([{ op: 'get', key: 'n' }]);
  send(put('k"\u00fc', leak));
  const [first, untouched] = [send(reader, 'reader'), send(bystander, 'bystander')];
  send(put('k"\u00fc'));

  erase('k"\u00fc');

  expect([send(reader, 'reader'), send(bystander, 'bystander')]).toEqual([{ ...first, results: null }, untouched]);
  expect([showsLeak(), driver.store.revision(), driver.reloaded().checksum()]).toEqual([
    false,
    3,
    driver.store.checksum(),
  ]);
});

test('an erase is refused while a restore is staged, and its retry succeeds afterwards', () => {
  [put('k', leak), put('k'), make.beginRestore('r'), make.chunk('r', 0, ['k'])].forEach((each) => send(each));
  const command = { kind: 'erase', key: 'k' } as const;

  expect([send(command, 'once'), driver.store.erasedIndex]).toEqual([{ kind: 'restoreInProgress' }, 0]);
  send(make.commit('r', 1, 1));
  expect(send(command, 'once')).toMatchObject({ kind: 'written' });
});
