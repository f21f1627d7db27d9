import { expect, test } from '@jest/globals';
import { encodeText } from '../../../src/shared/lib/bytes.js';
import { encodeCommand, KeyValueStore, leaseText } from '../../../src/state-machine/index.js';
import type { Command } from '../../../src/state-machine/index.js';
import { Replicas } from '../../tools/fuzz/replicas.js';

const expire: Command = { kind: 'lease', step: 'expire' };

/** Lock a passes to a waiter whose expired lease still has the key of lock b, for which lease 3 waits. */
function freeLockByGrant(level: number): {
  store: KeyValueStore;
  replicas: Replicas;
  apply: (command: Command) => void;
} {
  const store = new KeyValueStore();
  const replicas = new Replicas(store, new KeyValueStore());
  const apply = (command: Command): void => {
    store.apply({ index: 0, timeMs: 0, data: encodeCommand({ idempotency: null, command }) });
  };
  const acquire = (name: string, lease: number, ttlMs: number): void => {
    apply({ kind: 'lock', step: 'acquire', name, lease, ttlMs, value: encodeText('1'), waits: true, asker: lease });
  };
  apply({ kind: 'level', level, revisionBump: 0 });
  acquire('a', 1, 5000);
  acquire('b', 2, 1000);
  acquire('a', 2, 1000);
  acquire('b', 3, 5000);
  replicas.timeMs = 1000;
  apply({ kind: 'delete', key: `a/${leaseText(1)}`, condition: null });
  return { store, replicas, apply };
}

test('a lock that the grant of another one frees is passed on before a snapshot can be taken', () => {
  const { store, replicas, apply } = freeLockByGrant(5);
  replicas.reload();
  apply(expire);
  expect([store.read().locks.holder('a')?.lease, store.read().locks.holder('b')?.lease]).toEqual([2, 3]);
});

test('at level 4 it is passed on by the next command, as older members do', () => {
  const { store, replicas, apply } = freeLockByGrant(4);
  replicas.reload();
  expect(store.read().locks.holder('b')).toBeNull();
  apply(expire);
  expect(store.read().locks.holder('b')?.lease).toBe(3);
});
