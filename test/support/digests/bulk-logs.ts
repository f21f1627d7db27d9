import type { Operation } from '../../../src/state-machine/index.js';
import * as make from './builders.js';
import { acquire, actor, numbered, padded, put } from './builders.js';
import { Dice } from './dice.js';
import { atLevels } from './directed-logs.js';
import type { Log, LogDefinition } from './log.js';

/** Logs of commands that are applied in steps. */
export const bulkLogs: readonly LogDefinition[] = [
  ...atLevels([0, 5], 'puts of 300 keys', bulkPuts(300), 4),
  ...atLevels([5], 'puts of 270 keys with lifetimes', bulkLifetimes(270), 4),
  ...atLevels([5], 'puts of 270 keys with a small history', smallHistory(270), 4),
  ...atLevels([5], 'puts of 270 keys in a full store', bulkAtQuota(270), 4),
  ...atLevels([5], 'a small put after a large one in a full store', smallPutAfterBulk, 4),
  ...atLevels([4, 5], 'grants after deferred changes', deferredGrants, 4),
  ...atLevels([5], 'the revocation of a lease with 2,001 keys', largeLease('revoke'), 4),
];

/** Larger commands and full tables, for the system tier. */
export const largeLogs: readonly LogDefinition[] = [
  ...atLevels([0, 2, 5], 'puts of 6,000 keys', bulkPuts(6000), 2),
  ...atLevels([3, 5], 'puts of 6,000 keys with lifetimes', bulkLifetimes(6000), 2),
  ...atLevels([2, 5], 'puts of 6,000 keys with a small history', smallHistory(6000), 2),
  ...atLevels([5], 'puts of 6,000 keys in a full store', bulkAtQuota(6000), 2),
  ...atLevels([4], 'the revocation of a lease with 2,001 keys', largeLease('revoke'), 4),
  ...atLevels([4, 5], 'the expiry of a lease with 2,001 keys', largeLease('expire'), 4),
  ...atLevels([4, 5], 'the release of a lock with 2,001 keys', largeLease('release'), 4),
  ...atLevels([5], 'large values', largeValues, 4),
  ...atLevels([4, 5], 'a full lease', fullLease, 2),
  ...atLevels([4, 5], 'more locks than one command handles', manyLocks, 1000),
  ...atLevels([5], 'a full token table', fullTokenTable, 5000),
  ...atLevels([4], 'a full table of waiters', fullWaiterTable, 50_000),
];

/** Keys whose byte order differs from their order in UTF-16. */
function mixedKeys(prefix: string, count: number): string[] {
  const letters = ['a', 'é', '\ue000', '\uffff', '\u{1f418}'];
  return new Dice(count).shuffled(make.range(count).map((index) => `${prefix}${letters[index % 5] ?? ''}${index}`));
}

function bulkPuts(count: number): (log: Log) => void {
  return (log) => {
    const dice = new Dice(1);
    const [sorted, mixed] = [numbered('s/', count), mixedKeys('m/', count)];
    log.sendAll([put(sorted, padded(10)), put(mixed, padded(10)), put(dice.shuffled(sorted), padded(10, 'w'))]);
    log.whileFrozen(() => {
      const between = sorted.map((key, index) => (index % 2 === 0 ? key : `${key}+`));
      const entries = between.map((key) => ({ key, value: padded(2 + dice.below(60)) }));
      log.sendAll([put(sorted, padded(10, 'x')), { kind: 'put', entries, condition: null }, make.removePrefix('m/')]);
    });
    const again = put(mixed.slice(0, 257), padded(30));
    log.sendAll([again, again], { key: 'retried' });
    log.sendAll([make.removePrefix('s/001'), make.removePrefix('')]);
  };
}

function bulkLifetimes(count: number): (log: Log) => void {
  return (log) => {
    const keys = mixedKeys('k/', count);
    log.sendAll([put(keys, padded(8), { lease: 1 }), make.grant(1), put(keys, padded(8), { lease: 1 })]);
    log.whileFrozen(() => {
      log.sendAll([put(keys.slice(10), padded(8), { ttlMs: 1000 }), make.revoke(1)], { actor: actor('ann') });
    });
    log.sendAll([put(numbered('t/', count), padded(8), { ttlMs: 2000 }), put(keys.slice(0, 257), padded(8))]);
    log.wait(2000);
    log.sendAll([make.expireLeases, make.expireLeases]);
  };
}

function smallHistory(count: number): (log: Log) => void {
  return (log) => {
    const keys = mixedKeys('k/', count);
    log.sendAll([make.history(count * 20), put('before'), put(keys, padded(8)), put('after')]);
    log.sendAll([make.history(count * 200), put(keys, padded(8, 'w')), put(keys, padded(100))]);
    log.sendAll([make.history(count * 20), make.removePrefix('k/'), make.history(0), put(numbered('s/', count))]);
  };
}

function bulkAtQuota(count: number): (log: Log) => void {
  return (log) => {
    const keys = numbered('k/', count);
    const keyCost = 3 * 7 + 20 + 200;
    log.sendAll([make.announce(count * keyCost, 0), put(keys, padded(21)), put(keys, padded(20))]);
    log.sendAll([put(new Dice(2).shuffled(keys), padded(20, 'w')), put([...keys, 'more'], padded(20))]);
    log.send(put(keys, padded(20), { ttlMs: 1000 }));
    [21, 20, 10].forEach((bytes) => log.send(put(keys, padded(bytes)), { key: `k${bytes}` }));
    log.send(make.announce(1000, 0));
    log.send(make.removePrefix('k/'), { key: 'purge' });
  };
}

/** The bytes that a large put replaces must not count for the next command. */
function smallPutAfterBulk(log: Log): void {
  const keys = numbered('k/', 257);
  log.sendAll([put(keys), make.announce(1000), put(keys, make.json(2)), put('new')]);
}

/** The new holder key has the prefix that is deleted, so it survives only if the grant comes last. */
function deferredGrants(log: Log): void {
  const keys = numbered('p/', 260);
  log.sendAll([put(keys), acquire('p/x', 1)]);
  [2, 3, 4].forEach((lease) => log.send(acquire('p/x', lease), { actor: actor(`w${lease}`) }));
  log.send(make.removePrefix('p/'), { actor: actor('ann') });
  log.send(put([...keys, make.holderKey('p/x', 2)]), { actor: actor('ann') });
  log.send(make.transaction([{ op: 'deletePrefix', prefix: 'p/' }, make.list('p/')]), { actor: actor('ann') });
  log.send(make.transaction([make.list('p/')]));
}

function largeLease(ending: 'revoke' | 'expire' | 'release'): (log: Log) => void {
  return (log) => {
    log.send(acquire('x', 1, { ttlMs: 1000 }));
    const fence = log.revision;
    log.sendAll([put(mixedKeys('k/', 2001), make.json(1), { lease: 1 }), put('ttl', make.json(1), { ttlMs: 1000 })]);
    log.send(acquire('x', 2), { actor: actor('waiter') });
    log.wait(ending === 'expire' ? 1000 : 0);
    const endings = { revoke: make.revoke(1), expire: make.expireLeases, release: make.release('x', fence) };
    log.sendAll([endings[ending], make.expireLeases], { actor: actor('ann') });
  };
}

/** Replaces so many bytes that the store reuses memory, also while a snapshot needs the former values. */
function largeValues(log: Log): void {
  const dice = new Dice(3);
  const keys = mixedKeys('k/', 400);
  const overwrite = (): void => {
    const letter = dice.pick(['v', 'w', 'x']);
    const chosen = dice.shuffled(keys).slice(0, 300);
    const entries = chosen.map((key) => ({ key, value: padded(dice.pick([10, 3000, 3000, 20_000]), letter) }));
    log.send({ kind: 'put', entries, condition: null });
    log.send(put(dice.pick(keys), padded(dice.pick([70_000, 1_200_000]), letter)));
  };
  log.send(make.history(5_000_000));
  make.range(6).forEach(overwrite);
  log.whileFrozen(() => {
    make.range(6).forEach(overwrite);
    log.send(make.removePrefix('k/é'));
  });
  make.range(4).forEach(overwrite);
}

function fullLease(log: Log): void {
  const leased = (key: string, lease: number): Operation => ({
    op: 'put',
    key,
    value: make.json(1),
    lifetime: { lease },
  });
  const both = make.transaction([leased('one', 1), leased('two', 2)]);
  const keys = numbered('k/', 10_001);
  log.sendAll([
    make.grant(1),
    make.grant(2),
    put(keys, padded(4), { lease: 1 }),
    put(keys.slice(1), padded(4), { lease: 1 }),
  ]);
  log.sendAll([put('more', padded(4), { lease: 1 }), put('k/00001', padded(5), { lease: 1 }), both]);
  log.sendAll([make.removePrefix('k/01'), both, make.revoke(1)]);
}

/** From level 5 on, a command makes 2,000 grants and expires 250 leases and 2,000 waiters. */
function manyLocks(log: Log): void {
  const names = numbered('locks/', 2100);
  for (const first of [1, 10_001, 20_001]) {
    log.sendAll(names.map((name, index) => acquire(name, first + index, { ttlMs: 1000 })));
  }
  log.send(make.removePrefix('locks/'));
  log.wait(1000);
  log.send(make.renew(...names.map((name, index) => [name, 20_001 + index] as const)));
  log.wait(13_000);
  log.sendAll(make.range(20).map(() => make.expireLeases));
}

function fullTokenTable(log: Log): void {
  log.send(make.setRoot());
  for (const name of numbered('t', 10_001)) {
    log.send(make.createToken(actor(name), [{ access: 'read', key: name }]), { actor: make.root });
  }
}

/** From level 5 on, a granted request takes no room from waiters. */
function fullWaiterTable(log: Log): void {
  log.sendAll(make.range(100_002).map((index) => acquire('x', index + 1)));
  log.sendAll([make.revoke(1), acquire('x', 200_000), make.level(5), acquire('x', 200_001), acquire('x', 200_002)]);
  log.send(acquire('y', 200_003));
}
