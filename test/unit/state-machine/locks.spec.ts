import { describe, expect, test } from '@jest/globals';
import { at } from '../../../src/shared/lib/assert.js';
import { decodeText, encodeText } from '../../../src/shared/lib/bytes.js';
import { Random } from '../../../src/shared/lib/random.js';
import { encodeCommand, KeyValueStore, leaseLevel, lockAttemptsLevel } from '../../../src/state-machine/index.js';
import type { Command, CommandEnvelope, CommandResult, Idempotency } from '../../../src/state-machine/index.js';

interface Asking {
  readonly waits?: boolean;
  readonly asker?: number;
  readonly ttlMs?: number;
  readonly idempotency?: Idempotency | null;
}

/** A store whose time the test sets, with one lock. */
class Locked {
  store = new KeyValueStore({ entriesMax: 100, bytesMax: 1_000_000 });
  timeMs = 0;
  index = 0;

  constructor(level = leaseLevel) {
    this.apply({ kind: 'level', level, revisionBump: 0 });
  }

  apply(command: Command, more: Partial<Pick<CommandEnvelope, 'fence' | 'idempotency'>> = {}): CommandResult {
    const data = encodeCommand({ idempotency: null, command, ...more });
    this.index += 1;
    return this.store.apply({ index: this.index, timeMs: this.timeMs, data });
  }

  acquire(lease: number, { waits = true, asker = 0, ttlMs = 5000, idempotency = null }: Asking = {}): CommandResult {
    const value = encodeText('1');
    return this.apply(
      { kind: 'lock', step: 'acquire', name: 'job', lease, ttlMs, value, waits, asker },
      { idempotency },
    );
  }

  leave(lease: number, asker = 0): void {
    this.apply({ kind: 'lock', step: 'leave', name: 'job', lease, asker });
  }

  renew(...leases: readonly number[]): CommandResult {
    return this.apply({ kind: 'lock', step: 'renew', places: leases.map((lease) => ({ name: 'job', lease })) });
  }

  put(fence: number): string {
    const entries = [{ key: 'result', value: encodeText('1') }];
    return this.apply({ kind: 'put', entries, condition: null }, { fence: { lock: 'job', fence } }).kind;
  }

  get holder(): number | null {
    return this.store.read().locks.holder('job')?.lease ?? null;
  }

  get fence(): number {
    return this.store.read().locks.holder('job')?.fence ?? 0;
  }

  reload(): void {
    const next = new KeyValueStore({ entriesMax: 100, bytesMax: 1_000_000 });
    const reader = next.startRestore();
    for (const piece of this.store.snapshot()) {
      reader.add(piece);
    }
    reader.finish();
    this.store = next;
  }
}

describe('a lock', () => {
  test('goes to whoever asks first, and then in the order of arrival', () => {
    const node = new Locked();
    expect(node.acquire(1)).toMatchObject({ kind: 'locked', lease: 1, ttlMs: 5000, fence: 1 });
    expect(node.acquire(1)).toMatchObject({ kind: 'locked', fence: 1 });
    expect([node.acquire(2), node.acquire(3)]).toEqual([
      { kind: 'lockHeld', lease: 2, isWaiting: true },
      { kind: 'lockHeld', lease: 3, isWaiting: true },
    ]);
    expect(node.acquire(4, { waits: false })).toEqual({ kind: 'lockHeld', lease: 4, isWaiting: false });
    expect(node.apply({ kind: 'lock', step: 'release', name: 'job', fence: 1 })).toMatchObject({ kind: 'deleted' });
    expect([node.holder, node.fence]).toEqual([2, 2]);
    expect(node.apply({ kind: 'lock', step: 'release', name: 'job', fence: 1 })).toEqual({ kind: 'lockLost' });
    node.leave(2);
    expect(node.holder).toBe(3);
  });

  test('refuses the write of a holder whose time is over, before anybody has noticed', () => {
    const node = new Locked();
    node.acquire(1);
    expect(node.put(1)).toBe('written');
    node.timeMs = 5000;
    expect(node.put(1)).toBe('lockLost');
    expect(node.acquire(2)).toMatchObject({ kind: 'locked' });
    expect([node.put(1), node.put(node.fence)]).toEqual(['lockLost', 'written']);
  });

  test('stays for the whole time of its lease with a holder that asks again', () => {
    const node = new Locked();
    node.acquire(1);
    node.timeMs = 4000;
    expect(node.acquire(1)).toMatchObject({ kind: 'locked', ttlMs: 5000, fence: 1 });
    node.timeMs = 8999;
    expect(node.put(1)).toBe('written');
    node.timeMs = 9000;
    expect(node.put(1)).toBe('lockLost');
  });

  test('passes by those who do not wait any more, and comes back to one that does again', () => {
    const node = new Locked();
    node.acquire(1);
    node.acquire(2);
    node.timeMs = 1500;
    node.acquire(3);
    node.timeMs = 3000;
    node.apply({ kind: 'lock', step: 'release', name: 'job', fence: 1 });
    expect(node.holder).toBe(3);
    node.renew(2);
    node.apply({ kind: 'lock', step: 'release', name: 'job', fence: node.fence });
    expect(node.holder).toBe(2);
  });

  test('keeps the turn of a request that stopped waiting, for the next one with its lease', () => {
    const node = new Locked();
    node.acquire(1);
    node.acquire(2, { asker: 20 });
    node.acquire(3);
    node.leave(2, 20);
    node.acquire(2, { asker: 21 });
    // The first request is over, which must not end the second.
    node.leave(2, 20);
    node.apply({ kind: 'lock', step: 'release', name: 'job', fence: node.fence });
    expect(node.holder).toBe(2);
    node.leave(2, 20);
    expect(node.holder).toBe(2);
    node.leave(2, 21);
    expect(node.holder).toBe(3);
    node.acquire(2, { asker: 22 });
    node.leave(2, 22);
    node.apply({ kind: 'lock', step: 'release', name: 'job', fence: node.fence });
    expect(node.holder).toBe(null);
  });

  test('remembers a request for as long as it waits', () => {
    const node = new Locked();
    const idempotency = { key: 'patient', fingerprint: 'job', retentionMs: 45_000 };
    const ask = { waits: true, ttlMs: 300_000 };
    node.acquire(1, ask);
    expect(node.acquire(2, { ...ask, idempotency })).toMatchObject({ lease: 2 });
    while (node.timeMs < 100_000) {
      node.timeMs += 1000;
      node.renew(2);
    }
    expect(node.acquire(3, { ...ask, idempotency })).toEqual({ kind: 'lockHeld', lease: 2, isWaiting: true });
  });

  test('is not given to a request whose own lease ended while it waited', () => {
    const node = new Locked();
    node.apply({ kind: 'lease', step: 'grant', id: 9, ttlMs: 1000 });
    node.acquire(1);
    node.acquire(9, { ttlMs: 0 });
    expect(node.renew(9)).toEqual({ kind: 'renewed', lost: [] });
    node.timeMs = 1000;
    node.apply({ kind: 'lock', step: 'release', name: 'job', fence: node.fence });
    expect([node.holder, node.renew(9)]).toEqual([null, { kind: 'renewed', lost: [{ name: 'job', lease: 9 }] }]);
  });

  test('forgets places that nobody came back to', () => {
    const node = new Locked();
    node.acquire(1);
    node.acquire(2);
    node.timeMs = 12_000;
    node.apply({ kind: 'lease', step: 'expire' });
    expect([node.holder, node.renew(2)]).toEqual([null, { kind: 'renewed', lost: [] }]);
    expect(node.holder).toBe(2);
    node.acquire(3);
    node.timeMs += 12_001;
    node.apply({ kind: 'lease', step: 'expire' });
    expect(node.renew(3)).toEqual({ kind: 'renewed', lost: [{ name: 'job', lease: 3 }] });
    expect(node.store.peek().nextExpiryMs).toBe(null);
  });

  test('is lost when something else writes or deletes the key of its holder', () => {
    const node = new Locked();
    node.acquire(1);
    const key = node.store.read().locks.holder('job')?.key ?? '';
    expect(key).toBe('job/00000000000001');
    node.apply({ kind: 'put', entries: [{ key, value: encodeText('2') }], condition: null });
    expect([node.holder, node.put(1)]).toEqual([null, 'lockLost']);
    expect(node.acquire(1)).toMatchObject({ kind: 'locked' });
    expect(node.fence).toBeGreaterThan(1);
  });

  test('can be taken with a lease that was there before, and leaves it', () => {
    const node = new Locked();
    node.apply({ kind: 'lease', step: 'grant', id: 9, ttlMs: 60_000 });
    expect(node.acquire(8, { ttlMs: 0 })).toEqual({ kind: 'leaseNotFound' });
    expect(node.acquire(9, { ttlMs: 0 })).toMatchObject({ kind: 'locked', ttlMs: 60_000 });
    node.apply({ kind: 'lock', step: 'release', name: 'job', fence: node.fence });
    expect([node.holder, node.store.read().leases.find(9)?.id]).toEqual([null, 9]);
  });
});

describe('attempts of one request', () => {
  /** Lease 1 holds the lock. Lease 2 waits with the attempts 20 and 21, and lease 3 behind it. */
  function queued(level = lockAttemptsLevel) {
    const node = new Locked(level);
    node.acquire(1);
    node.acquire(2, { asker: 20 });
    node.acquire(3);
    node.acquire(2, { asker: 21 });
    node.reload();
    return { node, release: () => node.apply({ kind: 'lock', step: 'release', name: 'job', fence: node.fence }) };
  }

  test.each([20, 21])('keep their turn when attempt %d leaves', (asker) => {
    const { node, release } = queued();
    node.leave(2, asker);
    release();
    expect(node.holder).toBe(2);
  });

  test('keep their turn when one arrives that does not wait', () => {
    const { node, release } = queued();
    node.acquire(2, { asker: 22, waits: false });
    release();
    expect(node.holder).toBe(2);
  });

  test.each([
    [20, 21],
    [21, 20],
  ])('keep their grant when %d leaves, even twice, until %d leaves too', (first, second) => {
    const { node, release } = queued();
    release();
    node.leave(2, first);
    node.leave(2, first);
    expect(node.holder).toBe(2);
    node.leave(2, second);
    expect(node.holder).toBe(3);
  });

  test('cannot withdraw a grant that was there before them', () => {
    const { node, release } = queued();
    release();
    node.timeMs = 4000;
    expect(node.acquire(2, { asker: 22 })).toMatchObject({ kind: 'locked' });
    node.leave(2, 22);
    expect(node.holder).toBe(2);
  });

  test('do not count once their node has fallen silent', () => {
    const { node, release } = queued();
    node.timeMs = 2001;
    node.renew(2, 3);
    node.leave(2, 21);
    release();
    expect(node.holder).toBe(3);
  });

  test('are not kept alive by attempts that do not wait', () => {
    const { node, release } = queued();
    for (node.timeMs = 1000; node.timeMs < 4000; node.timeMs += 1000) {
      node.acquire(2, { asker: node.timeMs, waits: false });
      node.renew(3);
    }
    release();
    expect(node.holder).toBe(3);
  });

  test('find a grant whose response was lost shortly before their key would have expired', () => {
    const node = new Locked(lockAttemptsLevel);
    const asking = { ttlMs: 600_000, idempotency: { key: 'k', fingerprint: 'job', retentionMs: 45_000 } };
    node.acquire(1, { ttlMs: 23_000 });
    node.acquire(2, asking);
    node.timeMs = 23_000;
    node.renew(2);
    node.timeMs = 46_000;
    expect(node.acquire(3, { ...asking, asker: 1 })).toMatchObject({ kind: 'locked', lease: 2 });
  });

  test('can withdraw a grant for which they did not wait', () => {
    const node = new Locked(lockAttemptsLevel);
    node.acquire(1, { asker: 10, waits: false });
    node.leave(1, 10);
    expect([node.holder, node.store.peek().leases.size]).toEqual([null, 0]);
  });

  test('fit into a snapshot however many there are', () => {
    const { node } = queued();
    for (let asker = 100; asker < 400; asker += 1) {
      node.acquire(2, { asker });
    }
    const checksum = node.store.checksum();
    node.reload();
    expect(node.store.checksum()).toBe(checksum);
  });

  test('replay below their level as version 0.2.0 applied them', () => {
    const { node, release } = queued(lockAttemptsLevel - 1);
    release();
    node.leave(2, 21);
    expect(node.holder).toBe(3);
  });
});

/** The places at a lock, as the contract says it. */
class PlainPlaces {
  places: { lease: number; renewedMs: number; phase: 'waiting' | 'left' | 'granted' }[] = [];

  find(lease: number) {
    return this.places.find((place) => place.lease === lease);
  }

  delete(lease: number): void {
    this.places = this.places.filter((place) => place.lease !== lease);
  }

  first(nowMs: number) {
    return this.places.find(({ phase, renewedMs }) => phase === 'waiting' && renewedMs + 2000 >= nowMs);
  }
}

test.each(Array.from({ length: 15 }, (_, seed) => seed))('has one holder at a time, in order (seed %d)', (seed) => {
  const random = new Random(seed);
  const node = new Locked();
  const plain = new PlainPlaces();
  let last = { lease: 0, fence: 0 };
  /** Got the lock at once, so that nobody knows of a place. */
  let direct = 0;
  const lease = (): number => random.between({ from: 1, until: 8 });
  const steps: (() => void)[] = [
    () => {
      const asked = lease();
      const known = plain.find(asked);
      const result = node.acquire(asked);
      const isSame = result.kind === 'locked' && result.fence === last.fence;
      if (known !== undefined) {
        Object.assign(known, { renewedMs: node.timeMs, phase: isSame ? known.phase : 'waiting' });
      } else if (!isSame) {
        plain.places.push({ lease: asked, renewedMs: node.timeMs, phase: 'waiting' });
        direct = result.kind === 'locked' ? asked : 0;
      }
    },
    () => {
      const asked = [lease(), lease()];
      node.renew(...asked);
      for (const place of plain.places) {
        place.renewedMs = place.phase === 'waiting' && asked.includes(place.lease) ? node.timeMs : place.renewedMs;
      }
    },
    () => {
      node.apply({ kind: 'lock', step: 'release', name: 'job', fence: node.fence });
    },
    () => {
      node.apply({ kind: 'lease', step: 'expire' });
      plain.places = plain.places.filter(({ renewedMs }) => renewedMs + 12_000 >= node.timeMs);
    },
    () => {
      const asked = lease();
      node.leave(asked);
      Object.assign(plain.find(asked) ?? {}, { renewedMs: node.timeMs, phase: 'left' });
    },
    () => {
      node.reload();
    },
  ];
  for (let count = 0; count < 500; count += 1) {
    node.timeMs += random.between({ from: 0, until: 900 });
    // Time passes for the store too, and with it that of a holder.
    node.apply({ kind: 'lease', step: 'keepAlive', ids: [] });
    for (const look of [() => undefined, at(steps, random.between({ from: 0, until: steps.length }))]) {
      look();
      const { holder, fence } = node;
      if (fence === last.fence) {
        continue;
      }
      if (plain.find(last.lease)?.phase === 'granted') {
        plain.delete(last.lease);
      }
      const first = fence === 0 ? undefined : plain.first(node.timeMs);
      expect(holder ?? undefined).toBe(first?.lease);
      Object.assign(first ?? {}, { phase: 'granted', renewedMs: node.timeMs });
      plain.delete(direct);
      direct = 0;
      // Whoever had the lock before can write nothing.
      expect([node.put(last.fence), node.put(fence)]).toEqual(['lockLost', fence === 0 ? 'lockLost' : 'written']);
      last = { lease: holder ?? 0, fence };
    }
  }
});

test('the first waiters are those that still wait, in the order in which they get the lock', () => {
  const node = new Locked(lockAttemptsLevel);
  const queue = (countMax: number): string[] =>
    node.store
      .read()
      .locks.firstWaiters('job', countMax)
      .map(({ value }) => decodeText(value));
  for (const lease of [1, 9, 3, 7, 5, 2]) {
    const value = encodeText(String(lease));
    node.apply({ kind: 'lock', step: 'acquire', name: 'job', lease, ttlMs: 60_000, value, waits: true, asker: 0 });
  }
  node.leave(3);
  node.timeMs = 2001;
  node.renew(2, 5, 7);
  expect([queue(100), queue(2)]).toEqual([
    ['7', '5', '2'],
    ['7', '5'],
  ]);
  node.reload();
  node.apply({ kind: 'lock', step: 'release', name: 'job', fence: node.fence });
  expect([node.holder, queue(100)]).toEqual([7, ['5', '2']]);
});
