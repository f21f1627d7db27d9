import { describe, expect, test } from '@jest/globals';
import { encodeText } from '../../../src/shared/lib/bytes.js';
import { encodeCommand, KeyValueStore, levelMax } from '../../../src/state-machine/index.js';
import type { Command } from '../../../src/state-machine/index.js';
import { LockOrder } from '../../tools/simulation/checkers/lock-order.js';

const name = 'lock';
const expire = { kind: 'lease', step: 'expire' } as const;

function acquire(lease: number): Command {
  return { kind: 'lock', step: 'acquire', name, lease, ttlMs: 5000, value: encodeText('1'), waits: true, asker: lease };
}

function check(log: readonly (readonly [timeMs: number, command: Command])[]): void {
  const store = new KeyValueStore({ entriesMax: 10, bytesMax: 10_000 });
  const order = new LockOrder([name]);
  for (const [position, [timeMs, command]] of log.entries()) {
    const envelope = { idempotency: null, command };
    const data = encodeCommand(envelope);
    const entry = { index: position + 1, term: 1, kind: 'command', timeMs, proposal: null, data } as const;
    order.note({ entry, envelope, result: store.apply(entry), store });
  }
}

describe('the checker of the lock order', () => {
  test('expects no grant for a waiter that was abandoned before its renewal arrived', () => {
    expect(() => {
      check([
        [0, { kind: 'level', level: levelMax, revisionBump: 0 }],
        [0, acquire(1)],
        [0, acquire(2)],
        [12_001, expire],
        [12_001, { kind: 'lock', step: 'renew', places: [{ name, lease: 2 }] }],
        [12_001, expire],
      ]);
    }).not.toThrow();
  });

  test('expects no grant for a request whose lock expires just as one of its stale attempts leaves', () => {
    expect(() => {
      check([
        [0, { kind: 'level', level: levelMax, revisionBump: 0 }],
        [0, acquire(1)],
        [5001, { kind: 'lock', step: 'leave', name, lease: 1, asker: 99 }],
        [5001, { kind: 'lock', step: 'renew', places: [{ name, lease: 1 }] }],
        [5001, expire],
      ]);
    }).not.toThrow();
  });
});
