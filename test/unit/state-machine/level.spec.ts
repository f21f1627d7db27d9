import { createHash } from 'node:crypto';
import { describe, expect, test } from '@jest/globals';
import { encodeText, NewerFormatError } from '../../../src/shared/lib/bytes.js';
import { Random } from '../../../src/shared/lib/random.js';
import { decodeCommand, encodeCommand, KeyValueStore, levelMax } from '../../../src/state-machine/index.js';
import type { Command, CommandResult } from '../../../src/state-machine/index.js';
import type { KeyRecord, RecordExtra } from '../../../src/state-machine/keyspace/records/key-record.js';
import { VersionedMap } from '../../../src/state-machine/keyspace/records/versioned-map.js';
import { keyBlocks } from '../../../src/state-machine/snapshot/backup-blocks.js';
import { recordsOf } from '../../support/state-machine/records-of.js';

const retentionMs = 1000;

/** A store that takes commands one after the other. */
class Driver {
  readonly store = new KeyValueStore();
  private index = 0;

  apply(command: Command, key?: string): CommandResult {
    this.index += 1;
    const idempotency = key === undefined ? null : { key, fingerprint: 'f', retentionMs };
    const data = encodeCommand({ idempotency, command });
    return this.store.apply({ index: this.index, timeMs: this.index * 3, data });
  }
}

const put = (key: string, value: string): Command => ({
  kind: 'put',
  entries: [{ key, value: encodeText(value) }],
  condition: null,
});

function filled(): Driver {
  const driver = new Driver();
  for (const key of ['a', 'é', '\u{1f600}', '__proto__', 'a/b']) {
    driver.apply(put(key, JSON.stringify({ key })), `id-${driver.store.revision() + 1}`);
  }
  driver.apply({ kind: 'delete', key: 'a', condition: null }, 'gone');
  driver.apply(put('é', '1'));
  driver.apply({ kind: 'restore', step: 'begin', id: 'r', backupRevision: 3, bump: 10 });
  return driver;
}

const snapshotOf = (store: KeyValueStore): Buffer => Buffer.concat([...store.snapshot()]);

function restored(snapshot: Uint8Array): KeyValueStore {
  const store = new KeyValueStore();
  const reader = store.startRestore();
  reader.add(snapshot);
  reader.finish();
  return store;
}

describe('at level 0', () => {
  test('checksum and snapshot are those of raftdb 0.1, byte for byte', () => {
    const { store } = filled();
    expect(store.level).toBe(0);
    expect(store.checksum()).toBe('e51b9cae24c81f4a');
    expect(createHash('sha256').update(snapshotOf(store)).digest('hex')).toBe(
      'd1c50d44369169d07ef6f144c25cfcc268a3eb26e9ce42d97c1eb619439af372',
    );
  });

  test('commands that raftdb 0.1 knows have the format that it reads', () => {
    expect(encodeCommand({ idempotency: null, command: put('a', '1') })[0]).toBe(1);
  });
});

describe('a level', () => {
  test('is raised once, raises the revision where it says so, and is part of the state', () => {
    const driver = filled();
    const { store } = driver;
    const before = { revision: store.revision(), checksum: store.checksum() };
    const raise = (level: number, revisionBump: number): CommandResult =>
      driver.apply({ kind: 'level', level, revisionBump });
    expect(raise(1, 0)).toEqual({ kind: 'levelRaised', level: 1, revision: before.revision });
    expect(store.checksum()).not.toBe(before.checksum);
    expect(raise(0, 5)).toEqual({ kind: 'levelRaised', level: 1, revision: before.revision + 5 });
    const again = restored(snapshotOf(store));
    expect([again.level, again.revision(), again.checksum()]).toEqual([1, before.revision + 5, store.checksum()]);
  });

  test('that this program cannot read stops the node, and changes nothing', () => {
    const driver = filled();
    const before = driver.store.checksum();
    expect(() => driver.apply({ kind: 'level', level: levelMax + 1, revisionBump: 0 })).toThrow(NewerFormatError);
    expect(() => driver.apply({ kind: 'level', level: levelMax + 1, revisionBump: 0 })).toThrow(
      `the cluster is at level ${levelMax + 1}, this program reads levels up to ${levelMax}`,
    );
    expect(driver.store.checksum()).toBe(before);
  });

  test('a snapshot of a later level is refused as one', () => {
    const driver = filled();
    driver.apply({ kind: 'level', level: 1, revisionBump: 0 });
    const snapshot = snapshotOf(driver.store);
    snapshot[7] = 3;
    expect(() => restored(snapshot)).toThrow(NewerFormatError);
  });
});

test('a command carries who asked for it, and is read by programs of level 1 alone', () => {
  const actor = { tokenId: 't1', tokenName: 'billing' };
  const envelope = { idempotency: null, command: put('a', '1'), actor };
  const bytes = encodeCommand(envelope);
  expect(bytes[0]).toBe(2);
  expect(decodeCommand(bytes)).toEqual(envelope);
});

describe('records with more than a JSON value', () => {
  const extras: (RecordExtra | null)[] = [
    null,
    { isBytes: true, lease: null, expiresMs: null },
    { isBytes: false, lease: 7, expiresMs: null },
    { isBytes: false, lease: null, expiresMs: Number.MAX_SAFE_INTEGER },
    { isBytes: true, lease: 1, expiresMs: 2 },
  ];
  const recordOf = (number: number, random: Random): KeyRecord => {
    const extra = extras[number % extras.length] ?? null;
    const length = extra?.isBytes === true ? random.between({ from: 0, until: 50 }) : 0;
    const value = extra?.isBytes === true ? new Uint8Array(length).fill(0xff) : encodeText(String(number));
    return { key: `k${String(number).padStart(4, '0')}`, value, extra, createRevision: 1, modRevision: 2, version: 2 };
  };

  test('come through snapshots as they were, and change the checksum of the state', () => {
    const random = new Random(11);
    const driver = new Driver();
    driver.apply({ kind: 'level', level: 1, revisionBump: 5 });
    const keys = recordsOf(driver.store);
    const records = Array.from({ length: 1000 }, (_, number) => recordOf(number, random));
    expect(records.map((record) => keys.append(record))).not.toContain(false);
    const copy = recordsOf(restored(snapshotOf(driver.store)));
    expect([...copy.freeze().records()]).toEqual([...keys.freeze().records()]);
    expect(records.map(({ key }) => copy.get(key)?.value)).toEqual(records.map(({ value }) => value));

    const sums = extras.map((extra) => {
      const other = new KeyValueStore();
      recordsOf(other).append({
        key: 'a',
        value: encodeText('1'),
        extra,
        createRevision: 1,
        modRevision: 1,
        version: 1,
      });
      return other.checksum();
    });
    expect(new Set(sums).size).toBe(extras.length);
  });

  test('stay whole while others are written over, and go when they are', () => {
    const random = new Random(12);
    const keys = new VersionedMap();
    const records = Array.from({ length: 2000 }, (_, number) => recordOf(number, random));
    for (const record of records) {
      keys.append(record);
    }
    const big = encodeText(JSON.stringify('x'.repeat(2000)));
    for (let revision = 3; revision < 4000; revision += 1) {
      keys.put(`k${String(random.between({ from: 0, until: 1000 })).padStart(4, '0')}`, big, revision);
    }
    const untouched = records.slice(1000);
    const kepts = [...keys.freeze().records()].slice(-1000);
    const fresh = new VersionedMap();
    untouched.forEach((record) => fresh.append(record));
    expect(kepts).toEqual([...fresh.freeze().records()]);
    Array.from(keys.prefixDeletion(''));
    expect(keys.checksum).toEqual(new VersionedMap().checksum);
  });

  test('are damage to a restore at level 0, as they are to programs that know no other level', () => {
    const source = new VersionedMap();
    source.append({ ...recordOf(0, new Random(1)), extra: { isBytes: false, lease: 1, expiresMs: null } });
    const [records = new Uint8Array(0)] = [...keyBlocks(source.freeze(), 0)];
    const restore = (driver: Driver): CommandResult => {
      driver.apply({ kind: 'restore', id: 'x', step: 'begin', backupRevision: 2, bump: 1 });
      return driver.apply({ kind: 'restore', id: 'x', step: 'chunk', chunk: 0, records });
    };
    const levelled = filled();
    levelled.apply({ kind: 'level', level: 1, revisionBump: 0 });
    expect(restore(filled())).toEqual({ kind: 'restoreRefused', reason: 'damaged' });
    expect(restore(levelled)).toEqual({ kind: 'staged' });
  });
});
