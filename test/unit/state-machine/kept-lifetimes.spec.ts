import { beforeEach, describe, expect, test } from '@jest/globals';
import { encodeText, MalformedBytesError } from '../../../src/shared/lib/bytes.js';
import { decodeCommand } from '../../../src/state-machine/commands/command-codec.js';
import { encodeCommand, keptLifetimeLevel, KeyValueStore } from '../../../src/state-machine/index.js';
import type { Command, PutCommand, PutLifetime } from '../../../src/state-machine/index.js';

interface Write {
  readonly key?: string;
  readonly lifetime?: PutLifetime;
  readonly isBytes?: boolean;
}

const value = encodeText('1');
const lease = 7;
const kept = { ifCreated: undefined };
let store: KeyValueStore;
let index: number;
let timeMs: number;

const apply = (command: Command) =>
  store.apply({ index: (index += 1), timeMs, data: encodeCommand({ idempotency: null, command }) });
const put = ({ key = 'k', ...rest }: Write): PutCommand => ({
  kind: 'put',
  entries: [{ key, value }],
  condition: null,
  ...rest,
});
const keyspace = () => store.read().keyspace;

beforeEach(() => {
  [store, index, timeMs] = [new KeyValueStore({ entriesMax: 100, bytesMax: 1_000_000 }), 0, 0];
  apply({ kind: 'level', level: keptLifetimeLevel, revisionBump: 0 });
  apply({ kind: 'lease', step: 'grant', id: lease, ttlMs: 5000 });
});

describe.each<[string, (write: Write) => Command]>([
  ['a put', put],
  ['a batch', (write) => ({ kind: 'batch', writes: [{ position: 0, command: put(write) }] })],
  [
    'a transaction',
    (write) => ({ kind: 'transaction', if: [], then: [{ op: 'put', key: 'k', value, ...write }], else: [] }),
  ],
])('%s that keeps a lifetime', (_name, commandOf) => {
  test.each([
    [{ ttlMs: 3000 }, { ttlMs: 1 }],
    [{ lease }, { lease }],
    [undefined, null],
  ])('leaves a key that was written with %j at %j, whatever a new key would get', (lifetime, expected) => {
    apply(put({ lifetime }));
    timeMs = 2999;
    for (const ifCreated of [undefined, { ttlMs: 9000 }, { lease: 404 }]) {
      apply(commandOf({ lifetime: { ifCreated } }));
    }
    expect([keyspace().get('k')?.version, keyspace().lifetimeOf('k')]).toEqual([4, expected]);
  });

  test.each([{ ttlMs: 3000 }, { lease }, undefined])('creates a key with %j', (ifCreated) => {
    apply(commandOf({ lifetime: { ifCreated } }));
    expect([keyspace().get('k')?.version, keyspace().lifetimeOf('k')]).toEqual([1, ifCreated ?? null]);
  });

  test('does not postpone an expiry that is overdue', () => {
    apply(put({ lifetime: { ttlMs: 1000 } }));
    timeMs = 1500;
    apply(commandOf({ lifetime: kept }));
    expect([keyspace().get('k')?.version, store.peek().nextExpiryMs]).toEqual([2, 1000]);
    apply({ kind: 'lease', step: 'expire' });
    expect(keyspace().get('k')).toBeUndefined();
  });

  test('writes nothing with a lease that has expired', () => {
    apply(put({ lifetime: { lease } }));
    timeMs = 5000;
    apply(commandOf({ lifetime: kept }));
    apply(commandOf({ key: 'new', lifetime: { ifCreated: { lease } } }));
    expect(store.revision()).toBe(1);
  });

  test.each([true, false])('takes the kind of value from the write (bytes: %s)', (isBytes) => {
    apply(put({ lifetime: { lease }, isBytes: !isBytes }));
    apply(commandOf({ lifetime: kept, isBytes }));
    expect([keyspace().get('k')?.isBytes === true, keyspace().lifetimeOf('k')]).toEqual([isBytes, { lease }]);
  });

  test('does not let the written key hold a lock', () => {
    apply({ kind: 'lock', step: 'acquire', name: 'job', lease, ttlMs: 0, value, waits: false, asker: 1 });
    const [key] = keyspace().leasedKeys(lease);
    expect(store.read().locks.holder('job')).toBeTruthy();
    apply(commandOf({ key, lifetime: kept }));
    expect(store.read().locks.holder('job')).toBeFalsy();
  });

  test('is charged for the record that results, so a full store accepts it only without growth', () => {
    apply(put({}));
    apply({
      kind: 'quota',
      step: 'announce',
      capacity: { id: 'a', storeBytes: 1, idempotencyBytes: 1, historyBytes: 1 },
    });
    apply(commandOf({ lifetime: { ifCreated: { ttlMs: 1000 } } }));
    apply(commandOf({ key: 'new', lifetime: kept }));
    expect([keyspace().get('k')?.version, keyspace().get('new')]).toEqual([2, undefined]);
  });
});

test('a put of several keys cannot keep a lifetime', () => {
  const entries = ['a', 'b'].map((key) => ({ key, value }));
  const command = { ...put({ lifetime: kept }), entries };
  expect(() => decodeCommand(encodeCommand({ idempotency: null, command }))).toThrow(MalformedBytesError);
});
