import { describe, expect, test } from '@jest/globals';
import type { Command, CommandResult } from '../../../src/state-machine/index.js';
import * as make from '../../support/digests/builders.js';
import { Driver } from './driver.js';

/* Level 6 corrects these results. Level 5 must keep its own, since nodes of 0.3.0 compute them. */

const fenceOf = (result: CommandResult): number => (result.kind === 'locked' ? result.fence : 0);

describe('releases with an idempotency key', () => {
  const [storeBytes, idempotencyBytes] = [20_000, 10_000];
  const asRoot = { actor: make.root };
  const keyed = (key: number) => ({
    ...asRoot,
    idempotency: { key: `k${key}`, fingerprint: 'f', retentionMs: 600_000 },
  });

  /** Each creates something without an idempotency key, and returns the command that ends it. */
  const kinds: Record<string, (node: Driver, id: number) => Command> = {
    lock: (node, id) => make.release('l', fenceOf(node.apply(make.acquire('l', id), asRoot))),
    lease: (node, id) => {
      node.apply(make.grant(id), asRoot);
      return make.revoke(id);
    },
    token: (node, id) => {
      node.apply(make.createToken(make.actor(`t${id}`), [{ access: 'admin' }]), asRoot);
      return { kind: 'rights', step: 'remove', id: `t${id}` };
    },
  };

  function flooded(level: number, create: (typeof kinds)[string]) {
    const node = new Driver(level);
    node.apply(make.announce(storeBytes, idempotencyBytes));
    node.apply(make.setRoot());
    const releases = make.range(300).map((round) => {
      const command = create(node, round + 1);
      const result = node.apply(command, keyed(round));
      expect(result.kind).toMatch(/^(deleted|written)$/);
      return { result, retry: () => node.apply(command, keyed(round)) };
    });
    return { node, releases, usedBytes: node.store.read().quota.usedBytes({ storeBytes, idempotencyBytes }) };
  }

  test.each(Object.entries(kinds))('of a %s always succeed, and are remembered within a bound', (_, create) => {
    const { node, releases, usedBytes } = flooded(6, create);
    expect(usedBytes).toBeGreaterThan(storeBytes);
    expect(usedBytes).toBeLessThanOrEqual(storeBytes + idempotencyBytes / 2 + 2000);
    expect(releases[0]?.retry()).toEqual(releases[0]?.result);
    expect(releases.at(-1)?.retry().kind).toMatch(/^(lockLost|leaseNotFound|rightsRefused)$/);
    expect(node.reloaded().checksum()).toBe(node.store.checksum());
    expect(flooded(5, create).usedBytes).toBeGreaterThan(4 * storeBytes);
  });
});

describe('a lease from before tokens were required', () => {
  const [reader, holder] = [{ actor: make.actor('reader') }, { actor: make.actor('holder') }];
  const keepAlive: Command = { kind: 'lease', step: 'keepAlive', ids: [7] };
  const attach = { op: 'put', key: 'own/a', value: make.json(1), lifetime: { lease: 7 } } as const;

  function secured(level: number): Driver {
    const node = new Driver(level);
    node.apply(make.acquire('locks/pay', 7));
    node.apply(make.put('payroll/raise', make.json(1), { lease: 7 }));
    node.apply(make.setRoot());
    const rules = (...prefixes: string[]) => prefixes.map((prefix) => ({ access: 'write', prefix }) as const);
    for (const command of [
      make.createToken(reader.actor, [{ access: 'read', prefix: '' }, ...rules('own/')]),
      make.createToken(holder.actor, rules('locks/', 'payroll/')),
      make.requireTokens(true),
    ]) {
      node.apply(command, { actor: make.root });
    }
    return node;
  }

  test.each([
    ['revoked', make.revoke(7)],
    ['given a key', make.put('own/a', make.json(1), { lease: 7 })],
    ['given a key in a transaction', make.transaction([attach, { ...attach, key: 'own/b' }])],
    ['used for a lock', make.acquire('own/lock', 7, { ttlMs: 0 })],
  ])('is not %s by a token that may not write its keys, and the refusal names none', (_, command) => {
    expect(secured(6).apply(command, reader)).toEqual({ kind: 'forbidden', need: { lease: 7 } });
  });

  test.each([
    [5, 'reader'],
    [6, 'holder'],
  ])('at level %i goes to the %s if both renew it', (level, owner) => {
    const node = secured(level);
    node.apply(keepAlive, reader);
    node.apply(keepAlive, holder);
    expect(node.store.read().leases.find(7)?.owner).toBe(owner);
  });

  test.each([
    [5, { kind: 'forbidden', need: { access: 'write', key: make.holderKey('locks/pay', 7) } }],
    [6, { kind: 'leaseNotFound' }],
  ])('at level %i is refused with %j once it has expired', (level, result) => {
    const node = secured(level);
    node.timeMs += 60_000;
    expect(node.apply(make.revoke(7), reader)).toEqual(result);
  });
});

test.each([
  [5, ['renewer', 'waiter-a']],
  [6, ['', '']],
])('at level %i the authors of two expiries in one command are %j', (level, authors) => {
  const node = new Driver(level);
  for (const [place, name] of ['a', 'b'].entries()) {
    node.apply(make.acquire(name, place + 1, { ttlMs: 1000 }), { actor: make.actor('holder') });
    node.apply(make.acquire(name, place + 3), { actor: make.actor(`waiter-${name}`) });
  }
  node.timeMs += 1000;
  node.apply(make.renew(['a', 3], ['b', 4]), { actor: make.actor('renewer') });
  const latest = (name: string, lease: number) =>
    node.store
      .read()
      .keyspace.historyReader.changes(make.holderKey(name, lease), { before: null, limit: 1, bytesMax: 100 })
      .changes[0];
  expect([latest('a', 1), latest('b', 2)]).toMatchObject(
    authors.map((tokenName) => ({ reason: 'expired', tokenName })),
  );
  expect([latest('a', 3)?.tokenName, latest('b', 4)?.tokenName]).toEqual(['waiter-a', 'waiter-b']);
});
