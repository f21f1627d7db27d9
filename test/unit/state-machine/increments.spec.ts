import { describe, expect, test } from '@jest/globals';
import { decodeText, encodeText } from '../../../src/shared/lib/bytes.js';
import {
  decodeCommand,
  encodeCommand,
  incrementLevel,
  incrementTtlLevel,
  readBatchResults,
} from '../../../src/state-machine/index.js';
import type {
  Command,
  CommandResult,
  Increment,
  Operation,
  PutLifetime,
  Result,
} from '../../../src/state-machine/index.js';
import { batchResultsBytesMax } from '../../../src/state-machine/commands/batch-results.js';
import { hashEntry } from '../../../src/state-machine/idempotency/idempotency-entry.js';
import { keyCost } from '../../../src/state-machine/keyspace/index.js';
import { Driver } from './driver.js';

const widest = Number.MAX_SAFE_INTEGER;
const increment = (more: Partial<Increment> = {}): Increment => ({
  key: 'n',
  by: 1,
  min: -widest,
  max: widest,
  ...more,
});
const transaction = (...then: Operation[]): Command => ({ kind: 'transaction', if: [], then, else: [] });
const once = { idempotency: { key: 'k', fingerprint: 'f', retentionMs: 60_000 } };

const forms: Record<string, (given: Increment) => Command> = {
  alone: (given) => ({ kind: 'increment', ...given }),
  'in a batch': (given) => ({ kind: 'batch', writes: [{ position: 0, command: { kind: 'increment', ...given } }] }),
  'in a transaction': (given) => transaction({ op: 'increment', ...given }),
};

/** The result that the increment would have had alone. */
function unwrapped(result: CommandResult): unknown {
  if (result.kind === 'transaction') {
    return { kind: 'incremented', ...(JSON.parse(decodeText(result.results ?? encodeText('[]'))) as object[])[0] };
  }
  return result.kind === 'batch' ? readBatchResults(result.results).get(0) : result;
}

class Store extends Driver {
  constructor(level = incrementLevel) {
    super(level);
  }

  put(text: string, lifetime?: PutLifetime, isBytes?: boolean): this {
    this.apply({ kind: 'put', entries: [{ key: 'n', value: encodeText(text) }], condition: null, lifetime, isBytes });
    return this;
  }

  text(key = 'n'): string | undefined {
    const stored = this.store.read().keyspace.get(key);
    return stored && decodeText(stored.value);
  }

  get lifetime(): unknown {
    return this.store.read().keyspace.lifetimeOf('n');
  }
}

describe.each(Object.entries(forms))('an increment %s', (_form, commandOf) => {
  const add = (store: Store, more?: Partial<Increment>, head = {}) =>
    unwrapped(store.apply(commandOf(increment(more)), head));

  test('counts from 0, and stores the digits of the sum', () => {
    const store = new Store();
    expect([add(store), add(store, { by: -12 })]).toEqual([
      { kind: 'incremented', revision: 1, value: 1 },
      { kind: 'incremented', revision: 2, value: -11 },
    ]);
    expect(store.text()).toBe('-11');
  });

  test.each<[string, Partial<Increment>, number | null]>([
    ['4', { max: 5 }, 5],
    ['5', { max: 5 }, null],
    ['1', { by: -1, min: 0 }, 0],
    ['0', { by: -1, min: 0 }, null],
    ['9', { by: -1, max: 5 }, null],
    [`${widest - 1}`, {}, widest],
    [`${widest}`, {}, null],
    [`${widest}`, { by: widest }, null],
    [`${-widest}`, { by: -1 }, null],
    [`${-widest}`, { by: widest }, 0],
    [' -0\n', { by: 0 }, 0],
  ])('of %j by %j gives %j', (text, more, sum) => {
    const store = new Store().put(text);
    expect(add(store, more)).toMatchObject(
      sum === null ? { kind: 'outOfRange', value: Number(text) } : { kind: 'incremented', value: sum },
    );
    expect(store.text()).toBe(String(sum ?? text));
  });

  test.each(['"5"', '5.0', '1e3', 'null', '[5]', `${widest + 1}`, '9'.repeat(400)])(
    'refuses the value %.20s',
    (text) => {
      const store = new Store().put(text);
      expect([add(store), store.text()]).toMatchObject([{ kind: 'notAnInteger' }, text]);
    },
  );

  test('refuses bytes that look like digits', () => {
    expect(add(new Store().put('5', undefined, true))).toMatchObject({ kind: 'notAnInteger' });
  });

  test('sets a TTL only when it creates the key, and starts anew as soon as that is over', () => {
    const store = new Store();
    const window = { lifetime: { ttlMs: 1000 } };
    add(store, window);
    store.timeMs = 999;
    expect([add(store, window), store.lifetime]).toMatchObject([{ value: 2 }, { ttlMs: 1 }]);
    store.timeMs = 1000;
    expect([add(store, window), store.lifetime]).toMatchObject([{ value: 1 }, { ttlMs: 1000 }]);
    store.apply({ kind: 'lease', step: 'expire' });
    expect(store.text()).toBe('1');
    add(store.put('7'), window);
    expect(store.lifetime).toBeNull();
  });

  test('needs its lease only for a missing key, and does not count on a key whose lease has ended', () => {
    const store = new Store();
    expect(add(store, { lifetime: { lease: 7 } })).toEqual({ kind: 'leaseNotFound' });
    store.apply({ kind: 'lease', step: 'grant', id: 7, ttlMs: 1000 });
    add(store, { lifetime: { lease: 7 } });
    expect([add(store, { lifetime: { lease: 8 } }), store.lifetime]).toMatchObject([{ value: 2 }, { lease: 7 }]);
    store.timeMs = 1000;
    expect(add(store)).toMatchObject({ value: 1 });
    store.apply({ kind: 'lease', step: 'expire' });
    expect(store.text()).toBe('1');
  });

  test.each([
    ['-8', 'incremented'],
    [`${-widest}`, 'outOfRange'],
    ['"x"', 'notAnInteger'],
  ])('of %s stays %s for its retries, also after a snapshot', (text, kind) => {
    const store = new Store().put(text);
    const first = add(store, { by: -1 }, once);
    const checksum = store.put('100').store.checksum();
    store.store = store.reloaded();
    expect([first, store.store.checksum()]).toMatchObject([{ kind }, checksum]);
    expect([add(store, { by: -1 }, once), store.text()]).toEqual([first, '100']);
  });

  describe.each([incrementTtlLevel - 1, incrementTtlLevel])('at level %i', (level) => {
    const window = { lifetime: { ttlMs: 9000 } };

    test.each<[string, PutLifetime | 'missing' | undefined, Partial<Increment>, string, number | undefined]>([
      ['a key that it creates', 'missing', window, 'incremented', 9000],
      ['a key that it does not create', 'missing', { ...window, max: 0 }, 'outOfRange', undefined],
      ['a key with a TTL', { ttlMs: 5000 }, window, 'incremented', 3000],
      ['a key with a TTL, at a bound', { ttlMs: 5000 }, { ...window, max: 1 }, 'outOfRange', 3000],
      ['an expired key', { ttlMs: 2000 }, window, 'incremented', 9000],
      ['an expired key, at a bound', { ttlMs: 2000 }, { max: 0 }, 'outOfRange', undefined],
      ['a permanent key', undefined, window, 'incremented', undefined],
      ['a key with a lease', { lease: 7 }, window, 'incremented', undefined],
    ])(
      'shows the TTL of %s only from level 10, also to its retry after a snapshot',
      (_name, lifetime, more, kind, ms) => {
        const store = new Store(level);
        store.apply({ kind: 'lease', step: 'grant', id: 7, ttlMs: 60_000 });
        if (lifetime !== 'missing') {
          store.put('1', lifetime);
        }
        store.timeMs = 2000;
        const first = add(store, more, once) as { readonly kind: string; readonly remainingMs?: number };
        expect([first.kind, first.remainingMs]).toEqual([kind, level < incrementTtlLevel ? undefined : ms]);
        const checksum = store.store.checksum();
        store.store = store.reloaded();
        expect(store.store.checksum()).toBe(checksum);
        store.timeMs = 2500;
        expect(add(store, more, once)).toEqual(first);
      },
    );
  });

  test('counts towards the quota as a put does', () => {
    const store = new Store().put('8');
    const storeBytes = keyCost(1, 1, false);
    const capacity = { id: 'a', storeBytes, idempotencyBytes: 10_000, historyBytes: 10_000 };
    store.apply({ kind: 'quota', step: 'announce', capacity });
    expect([add(store, { key: 'm' }), add(store), add(store)]).toMatchObject([
      { kind: 'quotaExceeded' },
      { value: 9 },
      { kind: 'quotaExceeded' },
    ]);
  });

  test('survives its encoding', () => {
    const command = commandOf(increment({ by: -widest, min: -(2 ** 32), max: 2 ** 32 + 1, lifetime: { ttlMs: 5000 } }));
    expect(decodeCommand(encodeCommand({ idempotency: null, command })).command).toEqual(command);
  });
});

test.each<Result<'incremented' | 'outOfRange'>>([
  { kind: 'incremented', revision: 1, value: 1 },
  { kind: 'outOfRange', revision: 1, operation: 0, value: 1 },
])('the checksum covers the TTL of a remembered $kind', (result) => {
  const hashOf = (remainingMs?: number) =>
    hashEntry({ key: 'k', fingerprint: 'f', untilMs: 1, result: { ...result, remainingMs } });
  expect(new Set([undefined, 0, 1].map((ms) => JSON.stringify(hashOf(ms)))).size).toBe(3);
});

test.each([incrementTtlLevel - 1, incrementTtlLevel])(
  'at level %i, a batch reserves what its increments need',
  (level) => {
    const writes = [
      { position: 0, command: { kind: 'increment', ...increment({ lifetime: { ttlMs: 1000 } }) } },
    ] as const;
    expect(new Store(level).apply({ kind: 'batch', writes })).toHaveProperty(
      'results.length',
      batchResultsBytesMax(writes, level),
    );
  },
);

test('a refused increment aborts its transaction, and a retry learns which one it was', () => {
  const store = new Store();
  const refused = { op: 'increment', ...increment({ key: 'b', max: 0 }) } as const;
  const inner: Operation = { op: 'txn', if: [], then: [refused], else: [{ ...refused, max: 9 }] };
  const command = transaction({ op: 'increment', ...increment({ key: 'a' }) }, inner);
  const result = { kind: 'outOfRange', revision: 0, operation: 2, value: 0 };
  expect([store.apply(command, once), store.text('a')]).toEqual([result, undefined]);
  store.store = store.reloaded();
  expect(store.apply(command, once)).toEqual(result);
});

test('a transaction adds to the value that it has tested, although the lifetime of that key is over', () => {
  const refund = (tested: string): Command => ({
    kind: 'transaction',
    if: [{ key: tested, field: 'version', is: '<', number: 9 }],
    then: [{ op: 'txn', if: [], then: [{ op: 'increment', ...increment({ by: -1 }) }], else: [] }],
    else: [],
  });
  const store = new Store().put('3', { ttlMs: 1000 });
  store.timeMs = 1500;
  store.apply(refund('n'));
  expect([store.text(), store.lifetime]).toEqual(['2', { ttlMs: 0 }]);
  store.apply(refund('other'));
  expect([store.text(), store.lifetime]).toEqual(['-1', null]);

  store.apply({ kind: 'lease', step: 'grant', id: 7, ttlMs: 1000 });
  store.put('3', { lease: 7 }).timeMs = 2500;
  expect(store.apply(refund('n'))).toEqual({ kind: 'leaseNotFound' });
});

test('a later read of a transaction sees the sum, and a second write of the key is refused', () => {
  const store = new Store().put('4');
  const add = { op: 'increment', ...increment() } as const;
  const result = store.apply(transaction(add, { op: 'get', key: 'n' }));
  expect(result.kind === 'transaction' && JSON.parse(decodeText(result.results ?? encodeText('[]')))).toMatchObject([
    { value: 5 },
    { item: { value: 5, version: 2 } },
  ]);
  expect(store.apply(transaction(add, add))).toEqual({ kind: 'malformed' });
});
