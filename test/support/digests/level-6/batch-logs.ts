import type { Command } from '../../../../src/state-machine/index.js';
import * as make from '../builders.js';
import { acquire, actor, json, padded, put, remove, root } from '../builders.js';
import { atLevels } from '../directed-logs.js';
import type { Log, LogDefinition } from '../log.js';
import { batch, binary, putBytes } from './builders.js';

/** Independent writes in one command (ADR 31). */
export const batchLogs: readonly LogDefinition[] = [
  ...atLevels([6], 'the results and retries of batches', results, 4),
  ...atLevels([6], 'batches that free locks', freedLocks, 4),
  ...atLevels([6], 'the permissions of batches', permissions),
  ...atLevels([6], 'batches in a full store', fullStore),
  ...atLevels([6], 'a batch that fills a lease', fullLease),
  ...atLevels([6], 'the longest batch and malformed ones', limits),
];

function results(log: Log): void {
  const mixed = batch(
    put('a'),
    { ...put('a'), condition: { kind: 'ifNoneMatch' } },
    { ...putBytes('a'), condition: { kind: 'ifMatch', modRevision: 1 } },
    { ...remove('missing'), condition: { kind: 'ifMatch', modRevision: null } },
    remove('missing'),
    remove('a'),
    putBytes('a', binary(0), { lease: 1 }),
    put('b', json(1), { lease: 2 }),
    put('c', json(1), { ttlMs: 1000 }),
  );
  log.send(make.grant(1));
  log.sendAll([mixed, mixed, mixed, batch()], { key: 'mixed' });
  log.send(mixed, { key: 'mixed', fingerprint: 'other' });

  // An attempt without writes uses up the key.
  log.sendAll([batch(), batch(put('late'))], { key: 'skipped' });
  log.wait(30_000);
  log.sendAll([make.expireLeases, make.revoke(1)]);
  log.send(mixed, { key: 'mixed' });
}

/** The next waiter gets the lock between two writes. */
function freedLocks(log: Log): void {
  log.send(acquire('x', 1));
  const fence = { lock: 'x', fence: log.revision };
  [2, 3, 4].forEach((lease) => log.send(acquire('x', lease), { actor: actor(`w${lease}`) }));
  const fenced = { ...put('fenced'), fence };
  const next = { ...put('next'), fence: { lock: 'x', fence: fence.fence + 2 } };
  const freeing = batch(fenced, remove(make.holderKey('x', 1)), fenced, next, put(make.holderKey('x', 2)), put('last'));
  log.sendAll([freeing, freeing], { actor: actor('ann'), key: 'k', fence });
  log.send(freeing, { fence });
  log.send(make.transaction([make.list('')]));
}

/** The results of a token that may write nothing are not remembered. */
function permissions(log: Log): void {
  const [writer, reader] = [actor('writer'), actor('reader')];
  log.send(make.setRoot());
  log.send(make.createToken(writer, [{ access: 'write', prefix: 'a/' }]), { actor: root });
  log.sendAll([make.createToken(reader, [{ access: 'read', prefix: '' }]), make.grant(1), acquire('x', 2)], {
    actor: root,
  });
  const writes = batch(put('a/1'), put('b/1'), remove('b/1'), putBytes('a/2', binary(), { lease: 1 }), {
    ...put('a/3'),
    fence: { lock: 'x', fence: log.revision },
  });
  [undefined, actor('unknown'), reader, writer, root].forEach((each) => log.send(writes, { actor: each, key: 'k' }));
  for (const each of [reader, writer]) {
    log.send({ kind: 'rights', step: 'change', id: each.tokenId, rules: [{ access: 'admin' }] }, { actor: root });
    log.send(writes, { actor: each, key: 'k' });
  }
}

/** Without a put, only the deletes that are certain earn room for the results. */
function fullStore(log: Log): void {
  const large = (key: string): ReturnType<typeof put> => put(key, padded(797));
  log.sendAll([make.announce(3000, 0), batch(...['a', 'b', 'c', 'd'].map(large), remove('a'), large('d'))]);
  const attempts = [
    batch(remove('b'), large('e')),
    batch(large('b')),
    batch(remove('missing')),
    batch({ ...remove('b'), condition: { kind: 'ifMatch', modRevision: 99 } }),
    batch({ ...remove('b'), fence: { lock: 'x', fence: 1 } }),
    batch(remove('b'), remove('b')),
    batch(large('e'), remove('c')),
  ];
  attempts.forEach((attempt, index) => log.send(attempt, { key: `k${index}` }));
  log.send(make.announce(1000, 2000));
  make.range(10).forEach((index) => log.send(batch(remove('missing')), { key: `overdraft${index}` }));
}

function fullLease(log: Log): void {
  const lifetime = { lease: 1 };
  const [one, two] = [put('one', json(1), lifetime), putBytes('two', binary(), lifetime)];
  log.sendAll([make.history(0), make.grant(1), put(make.numbered('k', 9999), json(1), lifetime)]);
  log.send(batch(one, two, one, remove('one'), two), { key: 'k' });
}

function limits(log: Log): void {
  const longest = batch(...make.range(256).map((index) => (index % 3 === 2 ? remove : put)(`k${index % 100}`)));
  const atPositions = (...positions: number[]): Command => ({
    kind: 'batch',
    writes: positions.map((position) => ({ position, command: put('k') })),
  });
  log.sendAll([longest, longest], { key: 'k' });
  log.sendAll([
    atPositions(7, 255),
    atPositions(1, 1),
    atPositions(2, 1),
    batch(put(['a', 'b'])),
    batch(put('a'), remove('')),
  ]);
  log.sendBytes(log.encode(longest).subarray(0, -1));
  log.send(longest, { key: 'k' });
}
