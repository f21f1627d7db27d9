import { beforeEach, expect, test } from '@jest/globals';
import { encodeText } from '../../../src/shared/lib/bytes.js';
import { Random } from '../../../src/shared/lib/random.js';
import { Steps } from '../../../src/shared/lib/steps.js';
import { encodeCommand, limitLevel, limitsMax, readBatchResults } from '../../../src/state-machine/index.js';
import type { Command, CommandResult, PutCommand } from '../../../src/state-machine/index.js';
import { pick } from '../../support/draw.js';
import { randomCommand, randomKey, randomPrefix } from '../../support/state-machine/commands.js';
import { recount, wrongTotals } from '../../support/state-machine/recount.js';
import { Driver } from './driver.js';
import { randomTransaction } from './transactions.js';

let driver: Driver;

beforeEach(() => {
  driver = new Driver(limitLevel);
});

function limit(prefix: string, bounds: { maxBytes?: number; maxKeys?: number }): Command {
  return { kind: 'limit', step: 'set', limit: { prefix, maxBytes: null, maxKeys: null, managed: false, ...bounds } };
}

function put(keys: readonly string[], text = '1'): PutCommand {
  return { kind: 'put', entries: keys.map((key) => ({ key, value: encodeText(text) })), condition: null };
}

function numbered(prefix: string, length: number): string[] {
  return Array.from({ length }, (_, index) => `${prefix}${index}`);
}

function acquire(name: string, lease: number): Command {
  return { kind: 'lock', step: 'acquire', name, lease, ttlMs: 5000, value: encodeText('1'), waits: true, asker: 1 };
}

/** Applies a command as a node does. */
function inSteps(command: Command): { result: CommandResult | undefined; steps: number } {
  const begun = driver.store.begin({ index: 1e6, timeMs: 0, data: encodeCommand({ idempotency: null, command }) });
  let steps = 0;
  while (begun instanceof Steps && !begun.advance(() => true)) {
    steps += 1;
  }
  return { result: begun instanceof Steps ? begun.result : begun, steps };
}

test.each([1, 2, 3])('a write is refused exactly if it would grow a prefix beyond its limit (seed %i)', (seed) => {
  const [random, mix] = [new Random(seed), { keys: 130, idempotencyKeys: 0 }];
  const draws: (() => Command)[] = [
    () => randomCommand(random, mix).command,
    () => randomCommand(random, mix).command,
    () => ({ kind: 'transaction', ...randomTransaction(random, mix) }),
    () => ({ ...put([randomKey(random, mix)]), lifetime: { ttlMs: 1000 } }),
    () => ({ kind: 'increment', key: randomKey(random, mix), by: 9, min: -1e9, max: 1e9 }),
    () => (random.chance(0.2) ? { kind: 'lease', step: 'expire' } : put([randomKey(random, mix)], '"long enough"')),
  ];
  const refusals = new Set<string>();
  for (let round = 0; round < 500; round += 1) {
    driver.timeMs += 50;
    if (round % 20 === 0) {
      const prefix = randomPrefix(random);
      const { keys, bytes } = recount(driver.store, prefix);
      const near = (used: number, step: number) => Math.max(1, used + step * random.between({ from: -1, until: 4 }));
      driver.apply(limit(prefix, pick(random, [{ maxKeys: near(keys, 1) }, { maxBytes: near(bytes, 150) }])));
      driver.apply({ kind: 'limit', step: 'remove', prefix: randomPrefix(random) });
      driver.store = driver.reloaded();
    }
    const [command, { store }, { all }] = [pick(random, draws)(), driver, driver.store.peek().limits];
    const free = Object.assign(new Driver(limitLevel), { store: driver.reloaded(), timeMs: driver.timeMs });
    all.forEach(({ prefix }) => free.apply({ kind: 'limit', step: 'remove', prefix }));
    const expected = free.apply(command);
    const exceeded = all.flatMap(({ prefix, maxBytes, maxKeys }) => {
      const [before, after] = [recount(store, prefix), recount(free.store, prefix)];
      const [of, max] = maxBytes === null ? (['keys', maxKeys ?? 0] as const) : (['bytes', maxBytes] as const);
      return after[of] > Math.max(before[of], max) ? { kind: 'prefixFull', prefix, of, max } : [];
    });
    const revision = store.revision();
    const result = driver.apply(command);
    expect(exceeded.length === 0 ? [expected] : exceeded).toContainEqual(result);
    expect(store.revision()).toBe(exceeded.length === 0 ? free.store.revision() : revision);
    expect(wrongTotals(store)).toEqual([]);
    if (result.kind === 'prefixFull') {
      refusals.add(command.kind).add(result.of);
    }
  }
  expect([...refusals].sort()).toEqual(['bytes', 'increment', 'keys', 'put', 'transaction']);
});

test('a limit on many keys is counted in steps, and so are the keys of a large put', () => {
  driver.apply(put([...numbered('a/', 60_000), 'a', 'a0']));
  expect(inSteps(limit('a/', { maxKeys: 60_010 })).steps).toBeGreaterThan(2);
  expect(wrongTotals(driver.store)).toEqual([]);
  const { result, steps } = inSteps(put([...numbered('a/', 3000), ...numbered('a/new', 11)]));
  expect([result?.kind, steps > 10]).toEqual(['prefixFull', true]);
  expect(inSteps(put([...numbered('a/', 3000), ...numbered('a/new', 10)])).result?.kind).toBe('written');
  driver.apply({ kind: 'deletePrefix', prefix: 'a/1' });
  expect(wrongTotals(driver.store)).toEqual([]);
});

test('a transaction can use the room that it frees in the same prefix, but not in another', () => {
  driver.apply(put(['a/old/1', 'a/old/2', 'b/old/1']));
  driver.apply(limit('a/', { maxKeys: 2 }));
  const replace = (prefix: string, count: number) => {
    const puts = numbered('a/new/', count).map((key) => ({ op: 'put', key, value: encodeText('1') }) as const);
    return driver.apply({ kind: 'transaction', if: [], then: [...puts, { op: 'deletePrefix', prefix }], else: [] })
      .kind;
  };
  expect([replace('b/old/', 1), replace('a/old/', 3), replace('a/old/', 2)]).toEqual([
    'prefixFull',
    'prefixFull',
    'transaction',
  ]);
});

test('the writes of a batch fail alone, and name the narrowest full prefix', () => {
  driver.apply(limit('😀/', { maxKeys: 2 }));
  driver.apply(limit('😀/a/', { maxKeys: 1 }));
  const keys = ['😀/a/1', '😀/a/2', '😀/b', '😀/c', '😀/a/3', 'other'];
  const result = driver.apply({
    kind: 'batch',
    writes: keys.map((key, position) => ({ position, command: put([key]) })),
  });
  const [written, full] = [{ kind: 'written' }, { kind: 'prefixFull', of: 'keys' }];
  const [inner, outer] = [
    { ...full, prefixLength: 5, max: 1 },
    { ...full, prefixLength: 3, max: 2 },
  ];
  const results = result.kind === 'batch' ? [...readBatchResults(result.results).values()] : [];
  expect(results).toMatchObject([written, inner, written, outer, inner, written]);
});

test.each([
  [{ maxKeys: 1 }, 17],
  [{ maxKeys: 6400 }, 6500],
  // A holder counts 418 bytes, and the margin is 16 KiB.
  [{ maxBytes: 1 }, 39],
])('under %j, new locks end at %i, and held ones are renewed and handed over', (bounds, count) => {
  driver.apply(limit('l/', bounds));
  const kinds = numbered('', count + 1).map((_, index) => {
    return driver.apply(acquire(`l/${index.toString(36).padStart(index < 100 ? 2 : 3, '0')}`, index + 1)).kind;
  });
  expect(kinds.indexOf('prefixFull')).toBe(count);
  expect(driver.apply(acquire('l/00', 1))).toMatchObject({ kind: 'locked', fence: 1 });
  expect(driver.apply(acquire('l/00', 9000))).toMatchObject({ kind: 'lockHeld', isWaiting: true });
  driver.apply({ kind: 'lock', step: 'release', name: 'l/00', fence: 1 });
  expect(driver.apply(acquire('l/00', 9000))).toMatchObject({ kind: 'locked', lease: 9000 });
  expect(driver.apply({ kind: 'lease', step: 'keepAlive', ids: [2] })).toEqual({ kind: 'keptAlive', ttlsMs: [5000] });
  expect(driver.apply(acquire('other', 9001)).kind).toBe('locked');
  expect(wrongTotals(driver.store)).toEqual([]);
});

test('a prefix far above its limit can still hold 16 locks', () => {
  driver.apply(put(numbered('l/key', 200)));
  driver.apply(limit('l/', { maxKeys: 1, maxBytes: 1 }));
  const kinds = numbered('l/', 17).map((name, index) => driver.apply(acquire(name, index + 1)).kind);
  expect(kinds.indexOf('prefixFull')).toBe(16);
});

test('limits are part of the checksum, verify in a snapshot, and are bounded in number', () => {
  const checksums = [{ maxKeys: 1 }, { maxKeys: 2 }, { maxBytes: 2 }].map((bounds) => {
    driver.apply(limit('0', bounds));
    return driver.store.checksum();
  });
  expect(new Set(checksums).size).toBe(3);
  const kinds = numbered('', limitsMax + 1).map((prefix) => driver.apply(limit(prefix, { maxKeys: 5 })).kind);
  expect(kinds.indexOf('limitTableFull')).toBe(limitsMax);
  expect(driver.apply(limit('0', { maxKeys: 6 })).kind).toBe('written');
  const verifier = driver.store.startVerification();
  for (const piece of driver.store.snapshot()) {
    verifier.add(piece);
  }
  verifier.verify();
  expect(driver.reloaded().peek().limits.all).toEqual(driver.store.peek().limits.all);
});
