import { describe, expect, test } from '@jest/globals';
import { assert, at } from '../../../src/shared/lib/assert.js';
import { encodeText } from '../../../src/shared/lib/bytes.js';
import { Random } from '../../../src/shared/lib/random.js';
import { encodeCommand, KeyValueStore, leaseLevel, levelMax } from '../../../src/state-machine/index.js';
import type { Command, CommandResult, Idempotency, Lifetime } from '../../../src/state-machine/index.js';

const limits = { entriesMax: 100, bytesMax: 1_000_000 };

/** A store whose time the test sets. */
class Timed {
  store = new KeyValueStore(limits);
  timeMs = 0;
  private index = 0;

  constructor() {
    this.apply({ kind: 'level', level: leaseLevel, revisionBump: 0 });
  }

  apply(command: Command, idempotency: Idempotency | null = null): CommandResult {
    this.index += 1;
    return this.store.apply({
      index: this.index,
      timeMs: this.timeMs,
      data: encodeCommand({ idempotency, command }),
    });
  }

  put(key: string, lifetime?: Lifetime): CommandResult {
    const entries = [{ key, value: encodeText('1') }];
    const command = { kind: 'put', entries, condition: null } as const;
    return this.apply(lifetime === undefined ? command : { ...command, lifetime });
  }

  grant(ttlMs: number, id = 7, idempotency: Idempotency | null = null): number {
    const result = this.apply({ kind: 'lease', step: 'grant', id, ttlMs }, idempotency);
    assert(result.kind === 'leased', 'there is room for a lease');
    return result.lease;
  }

  expire(): CommandResult {
    return this.apply({ kind: 'lease', step: 'expire' });
  }

  /** Goes on with a store that was loaded from a snapshot of this one. */
  reload(): void {
    const next = new KeyValueStore(limits);
    const reader = next.startRestore();
    for (const piece of this.store.snapshot()) {
      reader.add(piece);
    }
    reader.finish();
    this.store = next;
  }
}

describe('a lease', () => {
  test('ends with all its keys in one revision, never before its time', () => {
    const node = new Timed();
    const lease = node.grant(5000);
    node.put('a', { lease });
    node.put('b', { lease });
    node.put('c');
    const revision = node.store.revision();
    node.timeMs = 4999;
    expect(node.expire()).toEqual({ kind: 'expired', hasMore: false });
    expect(node.store.revision()).toBe(revision);
    node.timeMs = 5000;
    node.expire();
    expect([node.store.peek().keyspace.keyCount, node.store.revision(), node.store.peek().nextExpiryMs]).toEqual([
      1,
      revision + 1,
      null,
    ]);
    const changes = [...node.store.read().keyspace.historyReader.changesAfter(revision, 0)];
    expect(changes.map(({ key, reason }) => [key, reason])).toEqual([
      ['a', 'expired'],
      ['b', 'expired'],
    ]);
  });

  test.each([0, 2, 4])('lists and deletes its keys in byte order, with a snapshot loaded after %i of them', (count) => {
    const node = new Timed();
    node.apply({ kind: 'level', level: levelMax, revisionBump: 0 });
    const lease = node.grant(5000);
    const written = ['\u{10000}', 'b', '\uffff', 'a'];
    written.slice(0, count).forEach((key) => node.put(key, { lease }));
    node.reload();
    written.slice(count).forEach((key) => node.put(key, { lease }));
    const sorted = ['a', 'b', '\uffff', '\u{10000}'];
    expect([...node.store.read().keyspace.leasedKeys(lease)]).toEqual(sorted);
    node.apply({ kind: 'lease', step: 'revoke', id: lease });
    expect([...node.store.read().keyspace.historyReader.changesAfter(written.length, 0)].map(({ key }) => key)).toEqual(
      sorted,
    );
  });

  test('has ended when its time is over, before its keys are gone', () => {
    const node = new Timed();
    const lease = node.grant(1000);
    node.put('a', { lease });
    node.timeMs = 1000;
    expect(node.put('b', { lease })).toEqual({ kind: 'leaseNotFound' });
    expect(node.apply({ kind: 'lease', step: 'keepAlive', ids: [lease, 99] })).toEqual({
      kind: 'keptAlive',
      ttlsMs: [null, null],
    });
    expect(node.apply({ kind: 'lease', step: 'revoke', id: lease })).toEqual({ kind: 'leaseNotFound' });
    expect(node.store.read().keyspace.get('a')).toBeDefined();
  });

  test('counts from its last keepalive, which changes no revision', () => {
    const node = new Timed();
    const lease = node.grant(1000);
    node.put('a', { lease });
    const revision = node.store.revision();
    node.timeMs = 900;
    node.apply({ kind: 'lease', step: 'keepAlive', ids: [lease] });
    node.timeMs = 1899;
    node.expire();
    expect([node.store.peek().keyspace.keyCount, node.store.revision()]).toEqual([1, revision]);
    node.timeMs = 1900;
    node.expire();
    expect(node.store.peek().keyspace.keyCount).toBe(0);
  });

  test('can be revoked, which says why the keys went', () => {
    const node = new Timed();
    const lease = node.grant(1000);
    node.put('a', { lease });
    expect(node.apply({ kind: 'lease', step: 'revoke', id: lease })).toEqual({
      kind: 'deleted',
      revision: 2,
      deleted: 1,
    });
    expect([...node.store.read().keyspace.historyReader.changesAfter(1, 0)][0]?.reason).toBe('revoked');
  });

  test('is the same one for a repeated request, for as long as it lasts', () => {
    const node = new Timed();
    const once = { key: 'k', fingerprint: 'f', retentionMs: 60_000 };
    const lease = node.grant(1000, 7, once);
    expect(node.grant(1000, 8, once)).toBe(lease);
    node.timeMs = 1000;
    expect(node.apply({ kind: 'lease', step: 'grant', id: 9, ttlMs: 1000 }, once)).toEqual({ kind: 'leaseNotFound' });
  });

  test('gets another id if its own is taken', () => {
    const node = new Timed();
    expect([node.grant(1000), node.grant(1000), node.grant(1000, Number.MAX_SAFE_INTEGER)]).toEqual([
      7,
      8,
      Number.MAX_SAFE_INTEGER,
    ]);
    expect(node.grant(1000, Number.MAX_SAFE_INTEGER)).toBe(1);
  });

  test('holds 10,000 keys', () => {
    const node = new Timed();
    const lease = node.grant(1000);
    const entries = Array.from({ length: 10_000 }, (_, n) => ({ key: `k${n}`, value: encodeText('1') }));
    expect(node.apply({ kind: 'put', entries, condition: null, lifetime: { lease } })).toMatchObject({
      kind: 'written',
    });
    expect(node.put('one-more', { lease })).toEqual({ kind: 'leaseFull' });
    expect(node.put('k1', { lease })).toMatchObject({ kind: 'written' });
  });
});

describe('a key with a time to live', () => {
  test('goes that long after its last write, and stays after a write without', () => {
    const node = new Timed();
    node.put('a', { ttlMs: 1000 });
    node.put('b', { ttlMs: 1000 });
    node.put('c', { ttlMs: 1000 });
    node.timeMs = 500;
    node.put('a', { ttlMs: 1000 });
    node.put('b');
    node.timeMs = 1000;
    node.expire();
    expect(['a', 'b', 'c'].map((key) => node.store.read().keyspace.get(key) !== undefined)).toEqual([
      true,
      true,
      false,
    ]);
    node.timeMs = 1500;
    node.expire();
    expect(['a', 'b'].map((key) => node.store.read().keyspace.get(key) !== undefined)).toEqual([false, true]);
  });

  test('goes in several steps if there are many, none of which takes long', () => {
    const node = new Timed();
    const entries = Array.from({ length: 3000 }, (_, n) => ({ key: `k${n}`, value: encodeText('1') }));
    node.apply({ kind: 'put', entries, condition: null, lifetime: { ttlMs: 1000 } });
    node.timeMs = 2000;
    expect([node.expire(), node.store.peek().keyspace.keyCount]).toEqual([{ kind: 'expired', hasMore: true }, 1000]);
    expect([node.expire(), node.store.peek().keyspace.keyCount]).toEqual([{ kind: 'expired', hasMore: false }, 0]);
  });
});

/** What should be there, in the plainest way. Each step returns the result that it should have, if that is of interest. */
class Plain {
  readonly keys = new Map<string, Lifetime & { endsMs?: number }>();
  readonly leases = new Map<number, { ttlMs: number; endsMs: number }>();
  nowMs = 0;

  isAlive(id: number): boolean {
    return (this.leases.get(id)?.endsMs ?? 0) > this.nowMs;
  }

  put(key: string, lifetime: Lifetime): string {
    if ('lease' in lifetime && !this.isAlive(lifetime.lease)) {
      return 'leaseNotFound';
    }
    this.keys.set(key, 'ttlMs' in lifetime ? { ...lifetime, endsMs: this.nowMs + lifetime.ttlMs } : lifetime);
    return 'written';
  }

  grant(id: number, ttlMs: number): string {
    this.leases.set(id, { ttlMs, endsMs: this.nowMs + ttlMs });
    return 'leased';
  }

  keepAlive(id: number): string {
    const lease = this.leases.get(id);
    if (lease !== undefined && this.isAlive(id)) {
      lease.endsMs = this.nowMs + lease.ttlMs;
    }
    return 'keptAlive';
  }

  expire(): string {
    for (const [key, lifetime] of this.keys) {
      const isOver = 'lease' in lifetime ? !this.isAlive(lifetime.lease) : (lifetime.endsMs ?? 0) <= this.nowMs;
      if (isOver) {
        this.keys.delete(key);
      }
    }
    [...this.leases.keys()].filter((id) => !this.isAlive(id)).forEach((id) => this.leases.delete(id));
    return 'expired';
  }
}

test.each(Array.from({ length: 12 }, (_, seed) => seed))(
  'random leases and keys end as they should (seed %d)',
  (seed) => {
    const random = new Random(seed);
    const node = new Timed();
    const plain = new Plain();
    const between = (from: number, until: number): number => random.between({ from, until });
    const steps: (() => readonly [CommandResult, string])[] = [
      () => {
        const [key, lease] = [`k${between(0, 40)}`, between(1, 10)];
        return [node.put(key, { lease }), plain.put(key, { lease })];
      },
      () => {
        const [key, ttlMs] = [`k${between(0, 40)}`, between(1000, 3000)];
        return [node.put(key, { ttlMs }), plain.put(key, { ttlMs })];
      },
      () => {
        const free =
          Array.from({ length: 10 }, (_, place) => place + 1).find((id) => !plain.leases.has(id)) ?? 11 + seed;
        const ttlMs = between(1000, 4000);
        const result = node.apply({ kind: 'lease', step: 'grant', id: free, ttlMs });
        return [result, plain.grant(result.kind === 'leased' ? result.lease : 0, ttlMs)];
      },
      () => {
        const id = between(1, 10);
        return [node.apply({ kind: 'lease', step: 'keepAlive', ids: [id] }), plain.keepAlive(id)];
      },
      () => [node.expire(), plain.expire()],
    ];
    for (let count = 0; count < 800; count += 1) {
      node.timeMs += between(0, 300);
      plain.nowMs = node.timeMs;
      const [result, expected] = at(steps, between(0, steps.length))();
      expect(result.kind).toBe(expected);
      if (random.chance(0.05)) {
        node.reload();
      }
      const { items } = node.store.read().keyspace.current.list({ prefix: '', after: null, limit: 100 });
      expect(items.map((item) => item.key).sort()).toEqual([...plain.keys.keys()].sort());
      const alive = [...plain.leases.keys()].filter((id) => plain.isAlive(id)).sort((left, right) => left - right);
      expect([...node.store.peek().leases.list(0)].map(({ id }) => id)).toEqual(alive);
    }
  },
);
