import { beforeEach, describe, expect, test } from '@jest/globals';
import { encodeText } from '../../../src/shared/lib/bytes.js';
import { Random } from '../../../src/shared/lib/random.js';
import { encodeCommand, idempotencyLimits, KeyValueStore, quotaLevel } from '../../../src/state-machine/index.js';
import type { Command, CommandEnvelope, CommandResult } from '../../../src/state-machine/index.js';
import { randomCommand } from '../../support/state-machine/commands.js';
import { Model } from '../../support/state-machine/model.js';
import { randomTransaction } from './transactions.js';

const quota = { storeBytes: 100_000, idempotencyBytes: 10_000 };
const retentionMs = 60_000;

let store: KeyValueStore;
let index: number;
let timeMs: number;

beforeEach(() => {
  [store, index, timeMs] = [new KeyValueStore(), 0, 0];
  apply({ kind: 'level', level: quotaLevel, revisionBump: 0 });
  apply(announce('a', quota.storeBytes));
});

function apply(command: Command, key?: string): CommandResult {
  const idempotency = key === undefined ? null : { key, fingerprint: 'f', retentionMs };
  index += 1;
  return store.apply({ index, timeMs, data: encodeCommand({ command, idempotency }) });
}

function announce(id: string, storeBytes: number, idempotencyBytes = quota.idempotencyBytes): Command {
  return { kind: 'quota', step: 'announce', capacity: { id, storeBytes, idempotencyBytes, historyBytes: 0 } };
}

/** A put that counts `cost` bytes. */
function put(key: string, cost: number): Command {
  return {
    kind: 'put',
    entries: [{ key, value: encodeText('1'.repeat(cost - 200 - 3 * key.length)) }],
    condition: null,
  };
}

function acquire(lease: number): Command {
  return {
    kind: 'lock',
    step: 'acquire',
    name: 'l',
    lease,
    ttlMs: 5000,
    value: encodeText('1'),
    waits: true,
    asker: 1,
  };
}

function reloaded(): KeyValueStore {
  const copy = new KeyValueStore();
  const [reader, verifier, pieces] = [copy.startRestore(), copy.startVerification(), store.snapshot()];
  for (const piece of pieces) {
    reader.add(piece);
    verifier.add(piece);
  }
  pieces.release();
  verifier.verify();
  expect(verifier.loadedBytes).toBe(reader.loadedBytes);
  reader.finish();
  return copy;
}

/** The first result of another kind. */
function repeatWhile(kind: CommandResult['kind'], next: (round: number) => CommandResult): CommandResult {
  for (let round = 1; round <= 1000; round += 1) {
    const result = next(round);
    if (result.kind !== kind) {
      return result;
    }
  }
  throw new Error(`the result is always ${kind}`);
}

test.each([1, 2, 3, 4, 5, 6])('random commands under changing quotas agree with the model (seed %d)', (seed) => {
  const random = new Random(seed);
  const mix = { keys: 60, idempotencyKeys: 40 };
  const model = new Model(idempotencyLimits);
  const ample = { ...quota, idempotencyBytes: 1e9 };
  const draw = (): CommandEnvelope => {
    const id = `member${random.between({ from: 0, until: 3 })}`;
    if (random.chance(0.05)) {
      const changed = announce(id, random.between({ from: 1000, until: 12_000 }), ample.idempotencyBytes);
      return { idempotency: null, command: random.chance(0.7) ? changed : { kind: 'quota', step: 'forget', id } };
    }
    const drawn = randomCommand(random, mix);
    return random.chance(0.3)
      ? { ...drawn, command: { kind: 'transaction', ...randomTransaction(random, mix) } }
      : drawn;
  };
  apply({ kind: 'quota', step: 'forget', id: 'a' });
  let refusals = 0;
  for (; timeMs < 6000; timeMs += 10) {
    const envelope = draw();
    const result = store.apply({ index: (index += 1), timeMs, data: encodeCommand(envelope) });
    expect(result).toEqual(model.apply(envelope, timeMs));
    store = random.chance(0.03) ? reloaded() : store;
    expect(store.peek().quota.usedBytes(ample)).toBe(model.usedBytes);
    refusals += Number(result.kind === 'quotaExceeded');
  }
  expect(refusals).toBeGreaterThan(10);
});

describe('a full store', () => {
  beforeEach(() => {
    expect(apply(put('all', quota.storeBytes)).kind).toBe('written');
  });

  test('refuses one more byte, and executes the retry once there is room', () => {
    expect(apply(put('all', 100_001), 'k')).toEqual({ kind: 'quotaExceeded', usedBytes: 100_000, limitBytes: 100_000 });
    apply(announce('a', 100_001));
    expect(apply(put('all', 100_001), 'k').kind).toBe('written');
  });

  test('admits leases and locks within a headroom, and hands a lock over beyond it', () => {
    expect(apply(acquire(5001))).toMatchObject({ kind: 'locked', fence: 2 });
    expect(apply(acquire(5002))).toMatchObject({ isWaiting: true });
    expect(repeatWhile('leased', (id) => apply({ kind: 'lease', step: 'grant', id, ttlMs: 5000 })).kind).toBe(
      'quotaExceeded',
    );
    expect(apply(acquire(5003)).kind).toBe('quotaExceeded');
    expect(reloaded().peek().quota.usedBytes(quota)).toBe(store.peek().quota.usedBytes(quota));

    expect(apply({ kind: 'lease', step: 'keepAlive', ids: [1] })).toMatchObject({ ttlsMs: [5000] });
    expect(apply({ kind: 'lock', step: 'release', name: 'l', fence: 2 }).kind).toBe('deleted');
    expect(apply(acquire(5002))).toMatchObject({ kind: 'locked', lease: 5002 });

    timeMs = 60_000;
    apply({ kind: 'lease', step: 'expire' });
    expect(store.peek().quota.usedBytes(quota)).toBe(quota.storeBytes);
  });

  test('with no room for responses executes a delete that makes room, and only once', () => {
    const remove = (key: string): Command => ({ kind: 'delete', key, condition: null });
    expect(repeatWhile('written', (n) => apply(put('all', 100_000), `p${n}`)).kind).toBe('idempotencyTableFull');
    expect(apply(remove('none'), 'within-reserve').kind).toBe('deleted');
    expect(repeatWhile('deleted', (n) => apply(remove('none'), `d${n}`)).kind).toBe('idempotencyTableFull');

    const deleted = apply(remove('all'), 'last');
    expect(deleted).toMatchObject({ deleted: 1 });
    expect(apply(put('all', 1000), 'again').kind).toBe('written');
    expect(apply(remove('all'), 'last')).toEqual(deleted);
    expect(store.peek().keyspace.keyCount).toBe(1);
  });

  test('keeps the headroom for locks while responses exceed their reserve', () => {
    apply(announce('a', quota.storeBytes, 50_000));
    repeatWhile('deleted', (n) => apply({ kind: 'delete', key: 'none', condition: null }, `d${n}`));
    expect(apply(acquire(1)).kind).toBe('locked');
  });

  test('without a replicated quota, stops overwrites whose responses exceed the reserve', () => {
    apply({ kind: 'quota', step: 'forget', id: 'a' });
    const command = put('all', 100_000);
    const overwrite = (n: number): CommandResult =>
      store.localRefusal({ command, idempotency: { key: `p${n}`, fingerprint: 'f', retentionMs } }, quota) ??
      apply(command, `p${n}`);
    expect(repeatWhile('written', overwrite).kind).toBe('idempotencyTableFull');
  });

  test('discards staged keys rather than refuse the writes of clients', () => {
    const records = Buffer.concat([...store.backup().blocks]);
    apply({ kind: 'deletePrefix', prefix: '' });
    apply({ kind: 'restore', id: 'r', step: 'begin', backupRevision: 1, bump: 100 });
    expect(apply({ kind: 'restore', id: 'r', step: 'chunk', chunk: 0, records }).kind).toBe('staged');
    expect(reloaded().peek().memoryBytes).toBe(100_000);
    expect(apply(put('new', 50_000)).kind).toBe('written');
    expect(apply({ kind: 'restore', id: 'r', step: 'commit', chunkCount: 1, keyCount: 1 }).kind).toBe('restoreRefused');
    expect(store.peek().memoryBytes).toBe(50_000);
  });
});

test('remembered responses borrow unused quota until they expire', () => {
  expect(repeatWhile('written', (n) => apply(put('k', 300), `p${n}`)).kind).toBe('idempotencyTableFull');
  expect(store.peek().quota.usedBytes(quota)).toBeGreaterThan(99_000);
  expect(apply(put('more', 2000)).kind).toBe('quotaExceeded');
  timeMs = retentionMs;
  apply({ kind: 'quota', step: 'expire' });
  expect(store.peek().quota.usedBytes(quota)).toBe(300);
});

test.each<[string, (key: string) => Command]>([
  ['plain deletes', (key) => ({ kind: 'delete', key, condition: null })],
  ['conditional deletes', (key) => ({ kind: 'delete', key, condition: { kind: 'ifMatch', modRevision: null } })],
  ['transactions', (key) => ({ kind: 'transaction', if: [], then: [{ op: 'delete', key }], else: [] })],
])(
  'small keys that were written with idempotency keys until the quota was full can be removed by %s',
  (_name, remove) => {
    expect(repeatWhile('written', (n) => apply(put(`k${n}`, 250), `p${n}`)).kind).toBe('quotaExceeded');
    for (let n = store.peek().keyspace.keyCount; n > 0; n -= 1) {
      apply(remove(`k${n}`), `d${n}`);
    }
    expect(store.peek().keyspace.keyCount).toBe(0);
  },
);

test('the checksum covers the capacities', () => {
  const before = store.checksum();
  apply(announce('b', 200_000));
  expect(store.checksum()).not.toBe(before);
  apply({ kind: 'quota', step: 'forget', id: 'b' });
  expect(store.checksum()).toBe(before);
});

test('verification without a state finds a changed value', () => {
  apply(put('k', 1000));
  const bytes = Buffer.concat([...store.snapshot()]);
  bytes.write('2', bytes.indexOf('1'.repeat(100)));
  const verifier = store.startVerification();
  verifier.add(bytes);
  expect(() => {
    verifier.verify();
  }).toThrow('checksum');
});

test('deleted values are freed, but only after the last backup that reads them', () => {
  apply(announce('a', 1e9));
  const keys = Array.from({ length: 20 }, (_, n) => `k${n}`);
  keys.forEach((key) => apply(put(key, 200_000)));
  const views = keys.map((key) => store.read().keyspace.get(key)?.value);
  const keptAfterReclaim = (): number => {
    while (store.reclaim()) {
      // Each call frees a portion.
    }
    return views.filter((view) => view?.length !== 0).length;
  };
  const [first, second] = [store.backup(), store.backup()];
  const expected = Buffer.concat([...first.blocks]);
  apply({ kind: 'deletePrefix', prefix: '' });
  first.release();
  first.release();
  expect(keptAfterReclaim()).toBe(20);
  expect(Buffer.concat([...second.blocks]).equals(expected)).toBe(true);
  second.release();
  expect(keptAfterReclaim()).toBeLessThanOrEqual(4);
});
