import { expect, test } from '@jest/globals';
import { MalformedBytesError } from '../../../src/shared/lib/bytes.js';
import { Random } from '../../../src/shared/lib/random.js';
import {
  batchLevel,
  decodeCommand,
  encodeCommand,
  requiredPermissions,
  readBatchResults,
} from '../../../src/state-machine/index.js';
import type { BatchWrite, Command, CommandResult } from '../../../src/state-machine/index.js';
import { pick, spread } from '../../support/draw.js';
import * as make from '../../support/digests/builders.js';
import { Driver } from './driver.js';

const asApp = { actor: make.actor('app') };
const keys = [
  'app/a',
  'app/b',
  'app/c',
  'other/a',
  ...make.range(3).map((lock) => make.holderKey(`app/lock${lock}`, 10 + lock)),
];

/** A small store with tokens, leases, and locks whose holders the writes can delete. */
function prepared(): Driver {
  const node = new Driver(batchLevel);
  node.apply(make.setRoot());
  const rules = [{ access: 'write', prefix: 'app/' } as const];
  for (const command of [make.createToken(asApp.actor, rules), make.requireTokens(true), make.grant(2)]) {
    node.apply(command, { actor: make.root });
  }
  node.apply(make.grant(1), asApp);
  for (const lock of make.range(3)) {
    node.apply(make.acquire(`app/lock${lock}`, 10 + lock), asApp);
    node.apply(make.acquire(`app/lock${lock}`, 20 + lock), asApp);
  }
  node.apply(make.announce(13_000, 100_000));
  return node;
}

function randomWrite(random: Random, position: number): BatchWrite {
  const key = pick(random, keys);
  const condition = pick(random, [
    null,
    null,
    null,
    { kind: 'ifNoneMatch' },
    { kind: 'ifMatch', modRevision: null },
  ] as const);
  const fence = random.chance(0.2) ? { lock: pick(random, ['app/lock0', 'other/lock']), fence: 1 } : undefined;
  if (random.chance(0.3)) {
    return { position, command: { kind: 'delete', key, condition }, fence };
  }
  const lifetime = pick(random, [null, null, { ttlMs: 5000 }, { lease: 1 }, { lease: 2 }, { lease: 3 }]) ?? undefined;
  const entries = [{ key, value: make.padded(spread(random, { from: 2, to: 4000 })) }];
  return {
    position,
    command: { kind: 'put', entries, condition, lifetime, isBytes: random.chance(0.2) || undefined },
    fence,
  };
}

function resultsOf(result: CommandResult) {
  return result.kind === 'batch' ? readBatchResults(result.results) : null;
}

test('each write of a batch has the result and the effect of a command of its own', () => {
  const kinds = new Set<string>();
  for (const seed of make.range(20)) {
    const [random, batched, single] = [new Random(seed + 1), prepared(), prepared()];
    const writes = make.range(60).map((index) => randomWrite(random, 2 * index));
    const results = resultsOf(batched.apply({ kind: 'batch', writes }, asApp));
    for (const write of writes) {
      const found = results?.get(write.position);
      const result =
        found?.kind === 'forbidden'
          ? { kind: found.kind, need: [...(requiredPermissions(write) ?? [])][found.permission] }
          : found;
      expect(result).toEqual(single.apply(write.command, { ...asApp, fence: write.fence }));
      kinds.add(result?.kind ?? '');
    }
    expect(batched.store.checksum()).toBe(single.store.checksum());
  }
  expect([...kinds].sort()).toEqual([
    'conditionFailed',
    'deleted',
    'forbidden',
    'leaseNotFound',
    'lockLost',
    'quotaExceeded',
    'written',
  ]);
});

test('a retry gets every result again, also from a snapshot, whichever writes it has', () => {
  const [random, node] = [new Random(1), prepared()];
  const writes = make.range(256).map((position) => randomWrite(random, position));
  const head = { ...asApp, idempotency: { key: 'k', fingerprint: 'f', retentionMs: 1000 } };
  const first = resultsOf(node.apply({ kind: 'batch', writes }, head));
  const checksum = node.store.checksum();
  node.store = node.reloaded();
  expect(first?.size).toBe(256);
  expect(resultsOf(node.apply({ kind: 'batch', writes: writes.slice(100) }, head))).toEqual(first);
  expect(node.store.checksum()).toBe(checksum);
});

test('deletes that fail earn a batch no more room for its results than single ones: half of the reserve', () => {
  const node = new Driver(batchLevel);
  node.apply(make.announce(30_000, 2000));
  node.apply(make.put('large', make.padded(20_000)));
  const writes = make
    .range(50)
    .map((position) => ({ position, command: make.remove('large'), fence: { lock: 'l', fence: 1 } })) as BatchWrite[];
  const kinds = make
    .range(100)
    .map(
      (key) =>
        node.apply({ kind: 'batch', writes }, { idempotency: { key: `k${key}`, fingerprint: 'f', retentionMs: 1000 } })
          .kind,
    );
  expect([kinds[0], kinds.at(-1)]).toEqual(['batch', 'idempotencyTableFull']);
  expect(node.store.read().quota.usedBytes({ storeBytes: 30_000, idempotencyBytes: 2000 })).toBeLessThanOrEqual(31_000);
});

test('once no result can be remembered, a batch still deletes keys, if its token may', () => {
  const node = prepared();
  node.apply(make.announce(1_000_000, 2000), { actor: make.root });
  node.apply(make.put(['app/large', 'other'], make.padded(5000)), { actor: make.root });
  node.apply(make.announce(1000, 2000), { actor: make.root });
  const kindOf = (key: string, keys: string[]) => {
    const writes = keys.map((name, position) => ({ position, command: make.remove(name) })) as BatchWrite[];
    return node.apply(
      { kind: 'batch', writes },
      { ...asApp, idempotency: { key, fingerprint: 'f', retentionMs: 1000 } },
    ).kind;
  };
  expect(
    make
      .range(20)
      .map((key) => kindOf(`k${key}`, ['app/none']))
      .at(-1),
  ).toBe('idempotencyTableFull');
  expect(kindOf('forbidden', ['other', 'app/none'])).toBe('idempotencyTableFull');
  expect(kindOf('permitted', ['app/large', 'app/none'])).toBe('batch');
});

test.each<[string, string, Omit<BatchWrite, 'position'>[]]>([
  ['no write', 'batch', []],
  ['a delete of a missing key', 'batch', [{ command: make.remove('none') }]],
  ['a put that frees room', 'quotaExceeded', [{ command: make.put('large', make.padded(10)) }]],
] as never)('where a put cannot be remembered, a batch with %s gives %s', (_name, kind, writes) => {
  const { apply } = withoutRoom('put');
  expect(apply({ kind: 'batch', writes: writes.map((write, position) => ({ ...write, position })) }).kind).toBe(kind);
});

test('where not even a failed delete can be remembered, a batch deletes under a lock that it keeps', () => {
  const { node, apply } = withoutRoom('delete');
  const fence = { lock: 'l', fence: node.store.read().locks.holder('l')?.fence ?? 0 };
  const batchOf = (...writes: object[]) =>
    apply({ kind: 'batch', writes: writes.map((write, position) => ({ ...write, position })) as BatchWrite[] }).kind;
  const fenced = { command: make.remove('large'), fence };
  expect(batchOf({ command: make.remove('l/none') }, fenced)).toBe('idempotencyTableFull');
  const stale = { command: { ...make.remove('large'), condition: { kind: 'ifMatch', modRevision: 99 } } };
  expect(batchOf(fenced, stale)).toBe('batch');
});

/** A store with a large key and a lock, in which further results of this kind of command find no room. */
function withoutRoom(kind: 'put' | 'delete') {
  const node = new Driver(batchLevel);
  node.apply(make.announce(1_000_000, 4000));
  node.apply(make.put('large', make.padded(5000)));
  node.apply(make.acquire('l', 1));
  node.apply(make.announce(1000, 4000));
  let count = 0;
  const apply = (command: Command) =>
    node.apply(command, { idempotency: { key: `k${(count += 1)}`, fingerprint: 'f', retentionMs: 1000 } });
  const filler = kind === 'put' ? make.put('large', make.padded(5000)) : make.remove('none');
  expect(make.range(100).map(() => apply(filler).kind)).toContain('idempotencyTableFull');
  return { node, apply };
}

test('the batches of a token that may write nothing take no room', () => {
  const node = prepared();
  const actor = make.actor('reader');
  node.apply(make.createToken(actor, [{ access: 'read', prefix: '' }]), { actor: make.root });
  const { memoryBytes } = node.store.read().idempotency;
  const writes = [{ position: 0, command: make.remove('app/a') }] as BatchWrite[];
  const idempotency = { key: 'k', fingerprint: 'f', retentionMs: 1000 };
  expect(node.apply({ kind: 'batch', writes }, { actor, idempotency }).kind).toBe('batch');
  expect(node.store.read().idempotency.memoryBytes).toBe(memoryBytes);
});

test('a batch without a token is refused as a whole', () => {
  const node = prepared();
  const revision = node.store.revision();
  const writes = [{ position: 0, command: make.put('app/a') }] as BatchWrite[];
  expect([node.apply({ kind: 'batch', writes }), node.store.revision()]).toEqual([
    { kind: 'unauthenticated' },
    revision,
  ]);
});

test.each<[string, [number, Command][]]>([
  ['a put of two keys', [[0, make.put(['a', 'b'])]]],
  ['a prefix deletion', [[0, make.removePrefix('a')]]],
  ['another batch', [[0, { kind: 'batch', writes: [] }]]],
  [
    'a position twice',
    [
      [1, make.remove('a')],
      [1, make.remove('b')],
    ],
  ],
])('a batch with %s is malformed', (_, parts) => {
  const writes = parts.map(([position, command]) => ({ position, command })) as BatchWrite[];
  expect(() => decodeCommand(encodeCommand({ idempotency: null, command: { kind: 'batch', writes } }))).toThrow(
    MalformedBytesError,
  );
});
