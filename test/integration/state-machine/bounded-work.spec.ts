import { createHash } from 'node:crypto';
import { afterEach, describe, expect, jest, test } from '@jest/globals';
import { decodeText, encodeText, textEncoder } from '../../../src/shared/lib/bytes.js';
import { Steps } from '../../../src/shared/lib/steps.js';
import { ChangeMemory } from '../../../src/state-machine/keyspace/history/change-memory.js';
import { encodeCommand, keysPerLeaseMax, KeyValueStore } from '../../../src/state-machine/index.js';
import type { Command, CommandResult, PutCommand } from '../../../src/state-machine/index.js';
import { JsonMatcher } from '../../../src/state-machine/json/same-json.js';
import { KeyIndex } from '../../../src/state-machine/keyspace/records/key-index.js';
import { KeyLifetimes } from '../../../src/state-machine/keyspace/records/key-lifetimes.js';
import { RecordMemory } from '../../../src/state-machine/keyspace/records/record-memory.js';
import { EntryHasher } from '../../../src/state-machine/tables/state-checksum.js';
import { VersionedMap } from '../../../src/state-machine/keyspace/records/versioned-map.js';
import { largeCommands } from './large-commands.js';

class Replica {
  readonly store = new KeyValueStore();
  timeMs = 0;
  private index = 0;

  constructor(level = 5) {
    this.apply({ kind: 'level', level, revisionBump: 0 });
  }

  apply(command: Command): CommandResult {
    return this.store.apply(this.entryOf(command));
  }

  /** Applies as a node does, until `mustPause`. */
  inSteps(command: Command, mustPause?: () => boolean): CommandResult | undefined {
    const begun = this.store.begin(this.entryOf(command));
    if (!(begun instanceof Steps)) {
      return begun;
    }
    begun.advance(mustPause);
    return begun.result;
  }

  private entryOf(command: Command): Parameters<KeyValueStore['apply']>[0] {
    this.index += 1;
    return { index: this.index, timeMs: this.timeMs, data: encodeCommand({ idempotency: null, command }) };
  }
}

const value = encodeText('1');
const expire: Command = { kind: 'lease', step: 'expire' };
const numbers = (length: number): number[] => Array.from({ length }, (_, index) => index + 1);
const history = (bytesMax: number): Command => ({ kind: 'history', bytesMax, sinceRevision: 0, epochMs: 0 });

function put(prefix: string, count: number): PutCommand {
  return {
    kind: 'put',
    entries: numbers(count).map((number) => ({ key: `${prefix}${number}`, value })),
    condition: null,
  };
}

function acquire(name: string, lease: number): Command {
  return { kind: 'lock', step: 'acquire', name, lease, ttlMs: 60_000, value, waits: true, asker: 0 };
}

afterEach(() => {
  jest.restoreAllMocks();
});

test('at level 4, large commands lead through the checksums that version 0.2.0 computes for them', () => {
  const replica = new Replica(4);
  const checksums = createHash('sha256');
  for (const command of largeCommands(1, 200)) {
    replica.timeMs += 100;
    replica.inSteps(command);
    checksums.update(replica.store.checksum());
  }
  expect(checksums.digest('hex').slice(0, 16)).toBe('a4c4b67aa55a80cf');
});

describe.each<[string, Command]>([
  ['a wide put', put('k/', 600)],
  ['the deletion of a prefix', { kind: 'deletePrefix', prefix: 'k/' }],
  ['a transaction', { kind: 'transaction', if: [], then: [{ op: 'deletePrefix', prefix: 'k/' }], else: [] }],
])('%s', (_name, command) => {
  function filled(): Replica {
    const replica = new Replica();
    [put('k/', 600), acquire('k/z', 1), acquire('k/z', 2)].forEach((each) => replica.apply(each));
    return replica;
  }

  test('records at most 256 changes in a step', () => {
    const replica = filled();
    const append = jest.spyOn(ChangeMemory.prototype, 'append');
    const counts: number[] = [];
    replica.inSteps(command, () => counts.push(append.mock.calls.splice(0).length) < 0);
    expect(Math.max(...counts, append.mock.calls.length)).toBeLessThanOrEqual(256);
  });

  test.each<[string, (store: KeyValueStore) => unknown]>([
    ['get', (store) => store.read().keyspace.get('k/599')?.version],
    ['count', (store) => store.read().keyspace.current.count('k/')],
    [
      'range',
      (store) => store.read().keyspace.current.list({ prefix: 'k/599', after: null, limit: 1 }).items[0]?.version,
    ],
    ['past', (store) => store.read().keyspace.historyReader.at(store.revision()).count('k/')],
    ['lockHolder', (store) => store.read().locks.holder('k/z')?.lease],
    ['checksum', (store) => store.checksum()],
    ['backup', (store) => store.backup().keyCount],
    ['snapshot', (store) => Buffer.concat([...store.snapshot()]).length],
  ])('is seen whole by %s between two steps', (_reader, read) => {
    const [stepped, direct] = [filled(), filled()];
    direct.apply(command);
    stepped.inSteps(command, () => stepped.store.isBusy);
    stepped.store.step();
    expect(stepped.store.isBusy).toBe(true);
    expect(read(stepped.store)).toBe(read(direct.store));
  });
});

describe.each<[string, Command, number]>([
  ['revocation', { kind: 'lease', step: 'revoke', id: 1 }, 0],
  ['expiry', expire, 1000],
  ['release', { kind: 'lock', step: 'release', name: 'lock', fence: 1 }, 0],
  ['withdrawal', { kind: 'lock', step: 'leave', name: 'lock', lease: 1, asker: 0 }, 0],
])('the %s of a lease with 2,001 keys', (_name, command, timeMs) => {
  function filled(): Replica {
    const replica = new Replica();
    replica.apply({ ...acquire('lock', 1), ttlMs: 1000 } as Command);
    [{ ...put('k/', 2000), lifetime: { lease: 1 } }, acquire('lock', 2)].forEach((each) => replica.apply(each));
    replica.timeMs = timeMs;
    return replica;
  }

  test('records at most 256 changes in a step, and ends as if applied at once', () => {
    const [stepped, direct] = [filled(), filled()];
    const result = direct.apply(command);
    const append = jest.spyOn(ChangeMemory.prototype, 'append');
    const counts: number[] = [];
    expect(stepped.inSteps(command, () => counts.push(append.mock.calls.splice(0).length) < 0)).toEqual(result);
    expect(Math.max(...counts, append.mock.calls.length)).toBe(256);
    expect(stepped.store.checksum()).toBe(direct.store.checksum());
  });

  test('is seen whole between two steps, with the lock passed on', () => {
    const replica = filled();
    replica.inSteps(command, () => replica.store.isBusy);
    replica.store.step();
    expect(replica.store.isBusy).toBe(true);
    expect([
      replica.store.read().keyspace.current.count('k/'),
      replica.store.read().locks.holder('lock')?.lease,
    ]).toEqual([0, 2]);
  });
});

test.each([
  ['k/', 'written'],
  ['new/', 'quotaExceeded'],
])('in a full store a wide put of %s is measured in steps: %s', (prefix, kind) => {
  const replica = new Replica();
  replica.apply(put('k/', 3000));
  const capacity = { id: 'a', storeBytes: 1024, idempotencyBytes: 0, historyBytes: 0 };
  replica.apply({ kind: 'quota', step: 'announce', capacity });
  const costOf = jest.spyOn(VersionedMap.prototype, 'costOf');
  const counts: number[] = [];
  expect(replica.inSteps(put(prefix, 3000), () => counts.push(costOf.mock.calls.splice(0).length) < 0)?.kind).toBe(
    kind,
  );
  expect(Math.max(...counts, costOf.mock.calls.length)).toBe(256);
  expect(replica.apply(put('other', 1)).kind).toBe('quotaExceeded');
});

test.each([undefined, { ttlMs: 5000 }])('a put that exceeds the history copies nothing: lifetime %j', (lifetime) => {
  const replica = new Replica();
  replica.apply(history(10_000));
  const append = jest.spyOn(ChangeMemory.prototype, 'append');
  replica.apply({ ...put('k/', 300), lifetime });
  expect(append.mock.calls).toHaveLength(0);
  expect(replica.apply({ kind: 'deletePrefix', prefix: 'k/' })).toMatchObject({ deleted: 300 });
});

test('a deletion that exceeds the history copies nothing, and frees its records later', () => {
  const replica = new Replica();
  replica.apply(history(100_000));
  replica.apply({ ...put('k/', 20_000), lifetime: { ttlMs: 5000 } });
  const append = jest.spyOn(ChangeMemory.prototype, 'append');
  const remove = jest.spyOn(RecordMemory.prototype, 'remove');
  expect(replica.apply({ kind: 'deletePrefix', prefix: 'k/' })).toMatchObject({ deleted: 20_000 });
  expect([append.mock.calls.length, replica.store.peek().memoryBytes, replica.store.peek().nextExpiryMs]).toEqual([
    0,
    0,
    null,
  ]);
  expect(remove.mock.calls.length).toBeLessThan(5000);
  numbers(10).forEach(() => replica.store.reclaim());
  expect(remove.mock.calls).toHaveLength(20_000);
});

// V8 can mark the heap for milliseconds at each buffer that is created, so many of them in one step add up to a whole collection.
describe('a command creates only a few buffers', () => {
  function countBuffers(work: () => void): number {
    let count = 0;
    const counting = new Proxy(Float64Array, {
      construct(target, values: [number]) {
        count += 1;
        return new target(...values);
      },
    });
    const makers = [jest.spyOn(Float64Array.prototype, 'slice'), jest.spyOn(textEncoder, 'encode')];
    const original = Float64Array;
    globalThis.Float64Array = counting;
    try {
      work();
    } finally {
      globalThis.Float64Array = original;
    }
    return makers.reduce((sum, { mock }) => sum + mock.calls.length, count);
  }

  test('when it writes scattered keys during a snapshot, with an empty history', () => {
    const replica = new Replica();
    [history(0), put('k/', 100_000), history(2 ** 20)].forEach((each) => replica.apply(each));
    replica.apply({ kind: 'level', level: 5, revisionBump: 1 });
    replica.store.snapshot();
    const entries = numbers(100).map((number) => ({ key: `k/${number * 1000}`, value: encodeText('"longer now"') }));
    expect(countBuffers(() => replica.apply({ kind: 'put', entries, condition: null }))).toBeLessThan(10);
  });

  test('when it lists keys', () => {
    const replica = new Replica();
    replica.apply(put('k/', 1000));
    const list = { op: 'list', prefix: '', after: null, limit: 1000, keysOnly: false } as const;
    expect(countBuffers(() => replica.apply({ kind: 'transaction', if: [], then: [list], else: [] }))).toBeLessThan(10);
  });
});

test('keys that were deleted by prefix leave their lease before their records are freed', () => {
  const replica = new Replica();
  const leased = (prefix: string, count: number): string =>
    replica.apply({ ...put(prefix, count), lifetime: { lease: 1 } }).kind;
  replica.apply({ kind: 'lease', step: 'grant', id: 1, ttlMs: 5000 });
  leased('k/a', keysPerLeaseMax);
  replica.apply(put('k/b', 20_000));
  replica.apply({ kind: 'deletePrefix', prefix: 'k/' });
  replica.apply(put('k/a', 5));
  expect([leased('k/a', 2), leased('x', 1), leased('y', keysPerLeaseMax - 2)]).toEqual([
    'written',
    'written',
    'leaseFull',
  ]);
  expect(replica.apply({ kind: 'lease', step: 'revoke', id: 1 })).toMatchObject({ deleted: 3 });
  expect(replica.store.peek().keyspace.keyCount).toBe(3);
});

test('a transaction finds the room that a deleted prefix has left in full leases, one lease per step', () => {
  const replica = new Replica();
  const leases = numbers(3);
  for (const lease of leases) {
    replica.apply({ kind: 'lease', step: 'grant', id: lease, ttlMs: 5000 });
    replica.apply({ ...put(`stays/${lease}/`, keysPerLeaseMax - 1), lifetime: { lease } });
    replica.apply({ ...put(`goes/a/${lease}/`, 1), lifetime: { lease } });
  }
  [put('goes/b/', 20_000), { kind: 'deletePrefix', prefix: 'goes/' } as const].forEach((each) => replica.apply(each));
  const then = leases.map((lease) => ({ op: 'put', key: `new/${lease}`, value, lifetime: { lease } }) as const);
  const slotOf = jest.spyOn(VersionedMap.prototype, 'slotOf');
  const counts: number[] = [];
  const command: Command = { kind: 'transaction', if: [], then, else: [] };
  expect(replica.inSteps(command, () => counts.push(slotOf.mock.calls.splice(0).length) < 0)?.kind).toBe('transaction');
  expect(Math.max(...counts, slotOf.mock.calls.length)).toBe(keysPerLeaseMax);
});

test('the release of a lock does not look up each key of its lease before it deletes them', () => {
  const replica = new Replica();
  [acquire('lock', 1), { ...put('k/', 1000), lifetime: { lease: 1 } }].forEach((each) => replica.apply(each));
  const slotOf = jest.spyOn(KeyIndex.prototype, 'slotOf');
  expect(replica.apply({ kind: 'lock', step: 'release', name: 'lock', fence: 1 })).toMatchObject({ deleted: 1001 });
  expect(slotOf.mock.calls.length).toBeLessThan(10);
});

test('a lease keeps only its long keys as strings, and follows a key that is deleted by prefix and written again', () => {
  const replica = new Replica();
  const long = `k/${'x'.repeat(100)}`;
  replica.apply({ kind: 'lease', step: 'grant', id: 1, ttlMs: 5000 });
  const leased = [put('k/a', 2), put(long, 2)].map((each) => ({ ...each, lifetime: { lease: 1 } }));
  const deletion: Command = { kind: 'deletePrefix', prefix: 'k/' };
  [...leased, put('k/y', 50_000), deletion, ...leased].forEach((each) => replica.apply(each));
  const keys = ['k/a1', 'k/a2', `${long}1`, `${long}2`];
  expect([replica.store.read().keyspace.leaseKeyLookups(1), [...replica.store.read().keyspace.leasedKeys(1)]]).toEqual([
    8,
    keys,
  ]);
  numbers(20).forEach(() => replica.store.reclaim());
  const form = jest.spyOn(RecordMemory.prototype, 'form');
  expect([...replica.store.read().keyspace.leasedKeys(1)]).toEqual(keys);
  expect(form).toHaveBeenCalledTimes(2);
});

test('a list passes over a prefix that its transaction has deleted by one search', () => {
  const replica = new Replica();
  [put('k/', 1000), put('z', 1)].forEach((each) => replica.apply(each));
  const entries = jest.spyOn(KeyIndex.prototype, 'entries');
  const list = { op: 'list', prefix: '', after: null, limit: 9, keysOnly: true } as const;
  const result = replica.apply({
    kind: 'transaction',
    if: [],
    then: [{ op: 'deletePrefix', prefix: 'k/' }, list],
    else: [],
  });
  const results = result.kind === 'transaction' ? result.results : null;
  expect(JSON.parse(decodeText(results ?? value))).toMatchObject([{ deleted: 1000 }, { items: [{ key: 'z1' }] }]);
  expect(entries.mock.calls.map(([{ from }]) => from)).toEqual(['\0', 'k0']);
});

test.each([
  [' 1', true],
  ['2', false],
])('many values are compared with %j one key per step', (text, succeeded) => {
  const replica = new Replica();
  const { entries } = put('k/', 20);
  replica.apply(put('k/', 20));
  const conditions = [...entries].map(
    ({ key }) => ({ key, field: 'value', is: '=', value: encodeText(text) }) as const,
  );
  const matches = jest.spyOn(JsonMatcher.prototype, 'matches');
  const counts: number[] = [];
  const command: Command = { kind: 'transaction', if: conditions, then: [], else: [] };
  expect(replica.inSteps(command, () => counts.push(matches.mock.calls.splice(0).length) < 0)).toMatchObject({
    succeeded,
  });
  expect([Math.max(...counts), matches.mock.calls.length]).toEqual([1, 0]);
});

test('conditions read the white space of a value once, and of its strings only what could match', () => {
  let bytesRead = 0;
  const stored = new Proxy(encodeText(`[${' '.repeat(10_000)}"${'x'.repeat(10_000)}"]`), {
    get(bytes, property): unknown {
      bytesRead += Number(/^\d/.test(String(property)));
      const subarray = (from: number, until: number): Uint8Array => {
        bytesRead += until - from;
        return bytes.subarray(from, until);
      };
      return property === 'subarray' ? subarray : Reflect.get(bytes, property);
    },
  });
  const matcher = new JsonMatcher(stored);
  expect(numbers(100).filter((number) => matcher.matches(encodeText(`["x${number}"]`)))).toEqual([]);
  expect(bytesRead).toBeLessThan(20_000);
  expect(matcher.matches(encodeText(`["\\u0078${'x'.repeat(9999)}" ]`))).toBe(true);
});

test.each([
  [4, 0],
  [5, 1850],
])('at level %i one command leaves %i of 2,100 leases to the next expiry', (level, left) => {
  const replica = new Replica(level);
  numbers(2100).forEach((id) => replica.apply({ kind: 'lease', step: 'grant', id, ttlMs: 1000 }));
  replica.timeMs = 1000;
  expect([replica.apply(expire), replica.store.peek().leases.size]).toEqual([
    { kind: 'expired', hasMore: left > 0 },
    left,
  ]);
});

describe.each([
  [4, 0],
  [5, 100],
])('at level %i one command leaves %i of 2,100', (level, left) => {
  const ids = numbers(2100);

  test('abandoned places to the next expiry, which is due at once', () => {
    const replica = new Replica(level);
    ids.forEach((lease) => replica.apply(acquire('job', lease)));
    replica.timeMs = 13_000;
    expect(replica.apply(expire)).toEqual({ kind: 'expired', hasMore: left > 0 });
    expect(ids.filter((lease) => replica.store.peek().locks.waiter({ name: 'job', lease }))).toHaveLength(left);
    expect(replica.store.peek().nextExpiryMs).toBe(left > 0 ? 13_000 : 60_000);
  });

  test('freed locks to the renewal of their waiters, whom nobody overtakes', () => {
    const replica = new Replica(level);
    const waiters = ids.map((id) => ({ name: `job/${id}`, lease: 10_000 + id }));
    ids.forEach((id) => replica.apply(acquire(`job/${id}`, id)));
    waiters.forEach(({ name, lease }) => replica.apply(acquire(name, lease)));
    const unserved = (): typeof waiters =>
      waiters.filter(({ name, lease }) => replica.store.read().locks.holder(name)?.lease !== lease);
    replica.apply({ kind: 'deletePrefix', prefix: 'job/' });
    expect(unserved()).toHaveLength(left);
    expect(replica.apply(acquire('job/999', 99_999)).kind).toBe('lockHeld');
    replica.apply({ kind: 'lock', step: 'renew', places: unserved() });
    expect(unserved()).toEqual([]);
  });
});

test("a renewal does not hash a waiter's value again, and a release sorts the keys of its lease once", () => {
  const replica = new Replica();
  [acquire('job', 1), acquire('job', 2)].forEach((each) => replica.apply(each));
  const raw = jest.spyOn(EntryHasher.prototype, 'raw');
  replica.apply({ kind: 'lock', step: 'renew', places: [{ name: 'job', lease: 2 }] });
  expect(raw).not.toHaveBeenCalled();
  const sorted = jest.spyOn(KeyLifetimes.prototype, 'withLease');
  replica.apply({ kind: 'lock', step: 'release', name: 'job', fence: 1 });
  expect(sorted.mock.calls.filter(([lease]) => lease === 1)).toHaveLength(1);
});
