import { beforeEach, describe, expect, test } from '@jest/globals';
import { Steps } from '../../../src/shared/lib/steps.js';
import { encodeCommand, eraseLevel, keyEraseLevel } from '../../../src/state-machine/index.js';
import type { Command, KeyScope, KeyValueStore, Operation } from '../../../src/state-machine/index.js';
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

const startAt = (level: number) => () => {
  driver = new Driver(level);
  driver.apply(make.history(historyBytes));
};

describe.each([
  [eraseLevel, 'written'],
  [keyEraseLevel, 'erased'],
])('at level %d', (level, kind) => {
  beforeEach(startAt(level));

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
    expect(send(command, 'once')).toMatchObject({ kind });
  });
});

describe('at level 9', () => {
  beforeEach(startAt(eraseLevel));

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
});

describe('from level 10 on', () => {
  beforeEach(startAt(keyEraseLevel));

  const keyspace = () => driver.store.read().keyspace;
  const sendAll = (...commands: Command[]) => {
    commands.forEach((each) => send(each));
  };
  const stepsOfErase = (index: number): number => {
    const data = encodeCommand({ idempotency: null, command: { kind: 'erase', key: 'k' } });
    const steps = driver.store.begin({ index, timeMs: 0, data });
    let count = 0;
    while (steps instanceof Steps && !steps.advance(() => true)) {
      count += 1;
    }
    return count;
  };

  test('other keys keep their history, and that of the key ends with its last change before the erase', () => {
    sendAll(put('other'), put(['other', 'k'], json(2)), put('k', leak), put('k'), put('other'));

    expect(erase()).toEqual({ kind: 'erased', revision: 4, isKnown: true });
    send(put('k'));

    for (const store of [driver.store, driver.reloaded()]) {
      expect([revisionsOf('other', store), revisionsOf('k', store)]).toEqual([
        [5, 2, 1],
        [6, 4],
      ]);
      expect(store.read().keyspace.historyReader.at(2).get('other')?.value).toEqual(json(2));
    }
  });

  test.each<[KeyScope, boolean]>([
    [{ key: 'a/b/k' }, true],
    [{ key: 'a/b/' }, false],
    [{ prefix: '' }, true],
    [{ prefix: 'a/c' }, false],
    [{ prefix: 'a/', after: 'a/b/j' }, true],
    [{ prefix: 'a/', after: 'a/b/k' }, false],
    [{ prefix: 'a/', after: 'a/b/' }, true],
    [{ prefix: 'a/', after: 'a/b/', delimiter: '/' }, false],
    [{ prefix: 'a/', after: 'a/a/', delimiter: '/' }, true],
  ])('a read of %j before the last change of the key is refused: %s', (scope, isRefused) => {
    sendAll(put('a/b/k', leak), put('a/b/k'), put('other'));
    erase('a/b/k');

    expect(keyspace().horizonAfter(1, scope)).toEqual(isRefused ? { oldest: 2, erasedKey: 'a/b/k' } : null);
    expect(keyspace().horizonAfter(2, scope)).toBeNull();
  });

  test('of several erased keys, the horizon names the one that is unknown the longest', () => {
    sendAll(put('a'), put('b'), put('c'), put('other'));
    ['a', 'c'].forEach((key) => erase(key));
    send(put('other'));
    erase('b');

    expect(keyspace().horizonAfter(0, { prefix: '' })).toEqual({ oldest: 3, erasedKey: 'c' });
  });

  test('a read that skips the check of the horizon fails, and gets no zeros', () => {
    sendAll(put('k', leak), put('k'));
    erase();
    const { historyReader } = keyspace();
    const [first, second] = historyReader.changesAfter(0, 0);

    for (const read of [
      () => historyReader.at(0).get('k'),
      () => historyReader.at(1).list({ prefix: '', after: null, limit: 9 }),
      () => first?.stored,
      () => second?.former,
    ]) {
      expect(read).toThrow('an erased value is not read');
    }
    expect(second?.stored?.modRevision).toBe(2);
  });

  test('a deletion is listed for an undo unless its value was erased', () => {
    sendAll(put(['k', 'later', 'other']), make.remove('k'), make.remove('other'));
    ['k', 'later'].forEach((key) => erase(key));
    send(make.remove('later'));

    const { deletions } = keyspace().historyReader.deletions({ prefix: '', after: null, limit: 9 });
    expect(deletions.map(({ key }) => key)).toEqual(['later', 'other']);
    expect(revisionsOf('k')).toEqual([2]);
  });

  test('a snapshot that began before the erase stays whole', () => {
    sendAll(put('k', leak), put('k'));
    const frozen = driver.store.snapshot();
    const before = [...frozen];

    erase();
    send(put('other'));

    expect([...frozen]).toEqual(before);
    frozen.release();
    expect([showsLeak(), driver.reloaded().checksum()]).toEqual([false, driver.store.checksum()]);
  });

  test('slabs with erased values are dropped with the right checksum', () => {
    const keys = make.range(2000).map((number) => `k${number}`);
    sendAll(make.history(1_000_000), put(keys, leak), put(keys), put('other'));
    keys.forEach((key) => erase(key));

    send(make.history(1000));

    expect(driver.reloaded().checksum()).toBe(driver.store.checksum());
  });

  test('many values are overwritten in steps, and only once', () => {
    send(make.history(10_000_000));
    make.range(100).forEach(() => send(put('k', padded(40_000))));

    expect(stepsOfErase(200)).toBeGreaterThan(90);
    expect(stepsOfErase(201)).toBeLessThan(10);
  });

  test('remembered results that cannot hold a value cost an erase no steps', () => {
    make.range(3000).forEach((number) => send(put('other'), `write${number}`));

    expect(stepsOfErase(4000)).toBeLessThan(10);
  });

  test('an unknown key leaves no record, but its erase counts and is remembered', () => {
    send(put('other'));
    const { bytes } = keyspace().history;
    const command = { kind: 'erase', key: 'k' } as const;

    const first = send(command, 'once');
    expect([first, keyspace().history.bytes, driver.store.erasedIndex]).toEqual([
      { kind: 'erased', revision: 0, isKnown: false },
      bytes,
      4,
    ]);
    send(put('k'));
    driver.store = driver.reloaded();
    expect(send(command, 'once')).toEqual(first);
  });

  test('a deleted key stays known while the history reaches back to its erase', () => {
    const writeUntil = (oldest: number): void => {
      while (keyspace().oldestRevision < oldest) {
        send(put('other', padded(1000)));
      }
    };
    sendAll(put('k', leak), make.remove('k'));
    make.range(10).forEach(() => send(put('other', padded(1000))));
    erase();
    writeUntil(5);
    expect([revisionsOf('k'), erase()]).toEqual([[], { kind: 'erased', revision: 5, isKnown: true }]);

    writeUntil(driver.store.revision() + 1);
    expect(erase()).toMatchObject({ isKnown: false });
  });

  test.each([historyBytes, 0])('erased keys stay within a history of %d bytes', (bytesMax) => {
    const keys = make.range(1000).map((number) => `k${number}`);
    sendAll(make.history(bytesMax), put(keys), put('other'), put('other'));
    const sizeOfSnapshot = (): number => Buffer.concat([...driver.store.snapshot()]).length;
    const before = sizeOfSnapshot();

    keys.forEach((key) => erase(key));

    expect(keyspace().history.bytes).toBeLessThanOrEqual(bytesMax);
    expect(sizeOfSnapshot() - before).toBeLessThan(100 + bytesMax / 4);
    expect(driver.reloaded().size()).toEqual(driver.store.size());
  });
});
