import type { Command, Operation, TransactionCondition } from '../../../src/state-machine/index.js';
import * as make from './builders.js';
import { acquire, actor, put, release, root } from './builders.js';
import type { Log, LogDefinition } from './log.js';

/** Logs for rules that look accidental but decide replicated results, and for cases that random commands rarely reach. */
export const directedLogs: readonly LogDefinition[] = [
  ...atLevels([4, 5], 'the author and reason of changes after a grant', stickyAuthor),
  ...atLevels([5], 'the size of transaction results', transactionSizes, 4),
  ...atLevels([5], 'reads of pending writes', pendingWrites, 2),
  ...atLevels([2], 'conditions on values', valueConditions),
  ...atLevels([5], 'staging expiry on refused and malformed commands', stagingExpiry),
  ...atLevels([0, 5], 'restore refusals and retries', restoreRefusals),
  ...atLevels([5], 'a restore at the quota', restoreAtQuota),
  ...atLevels([5], 'the lookup of an expired idempotency key', expiredIdempotencyKey, 40),
  ...atLevels([3, 4, 5], 'the order in which a lease loses its keys', deletionOrder),
  ...atLevels([3, 4, 5], 'a chained grant', chainedGrantThen(put('next'))),
  ...atLevels([4], 'a chained grant before a level command', chainedGrantThen(make.level(5))),
  ...atLevels([4], 'a chained grant before a revision bump', chainedGrantThen(make.level(4, 100))),
  ...atLevels([4], 'a chained grant before a level command with a bump', chainedGrantThen(make.level(5, 100))),
  ...atLevels([4, 5], 'several attempts of a lock request', lockAttempts),
  ...atLevels([4, 5], 'the release of a lock whose lease has other keys', releasePermissions),
  ...atLevels([5], 'a full store', fullStore),
  ...atLevels([5], 'malformed commands', malformed),
];

/** One log for each level, which its first command sets. */
export function atLevels(
  levels: readonly number[],
  name: string,
  write: (log: Log) => void,
  interval = 8,
): LogDefinition[] {
  return levels.map((level) => ({
    name: `${name} at level ${level}`,
    interval,
    write: (log) => {
      log.send(make.level(level));
      write(log);
    },
  }));
}

/** One renewal grants two locks. The keys of the second expired holder are deleted in the name of the first waiter. */
function stickyAuthor(log: Log): void {
  log.sendAll([acquire('x', 1, { ttlMs: 1000 }), acquire('y', 2, { ttlMs: 1000 })], { actor: actor('holder') });
  log.sendAll([put('of-x', make.json(1), { lease: 1 }), put('of-y', make.json(1), { lease: 2 })]);
  log.send(acquire('x', 3), { actor: actor('ann') });
  log.send(acquire('y', 4), { actor: actor('bob') });
  log.wait(1500);
  log.send(make.renew(['x', 3], ['y', 4]), { actor: actor('node') });

  // A grant replaces a plain key that has the name of its holder key.
  log.sendAll([put(make.holderKey('x', 5)), acquire('x', 5), make.revoke(3), make.remove(make.holderKey('y', 4))]);

  // After a revocation, the same command grants a lock and deletes the keys of the waiter's expired lease.
  log.sendAll([make.grant(6, 1000), put('of-6', make.json(1), { lease: 6 }), acquire('x', 6)], { actor: actor('eve') });
  log.wait(1500);
  log.sendAll([make.revoke(5), make.remove(make.holderKey('x', 6))], { actor: actor('admin') });
}

/** The read limit counts a key in UTF-16 units. The limit for remembered results counts bytes. */
function transactionSizes(log: Log): void {
  const key = '\ue000\u{1f418}é"\n'.repeat(40);
  const frame = `{"key":${JSON.stringify(key)},"value":,"createRevision":1,"modRevision":1,"version":1}`;
  const reads = make.range(64).map((): Operation => ({ op: 'get', key }));
  log.sendAll([put(key, make.padded(16_384 - frame.length)), make.transaction(reads)]);
  log.send(put(key, make.padded(16_385 - frame.length)));
  log.send(make.transaction([{ op: 'put', key: 'dropped', value: make.json(1) }, ...reads, make.list('')]), {
    key: 'big',
  });

  const results = '[{"item":{"key":"\ue000","value":,"createRevision":3,"modRevision":3,"version":1}}]';
  for (const length of [1024, 1025]) {
    const read = make.transaction([{ op: 'get', key: '\ue000' }]);
    log.send(put('\ue000', make.padded(length - Buffer.byteLength(results))));
    log.sendAll([read, read], { key: `k${length}` });
  }
}

function pendingWrites(log: Log): void {
  const keys = ['a/1', 'a/2', 'b/1', 'b/\uffff', 'b/\u{1f418}', 'c', '\u{10ffff}', '\u{10ffff}1'];
  const value = make.json({ a: [1] });
  const comparisons = [...keys, 'missing'].map((key): TransactionCondition => ({
    key,
    field: 'value',
    is: '=',
    value: Buffer.from('{ "a": [1] }'),
  }));
  const operations: Operation[] = [
    { op: 'deletePrefix', prefix: 'a/' },
    { op: 'deletePrefix', prefix: '\u{10ffff}' },
    { op: 'put', key: 'b/\ue000', value },
    { op: 'put', key: 'b/\u{1f418}', value: make.json(2) },
    { op: 'delete', key: 'b/1' },
    ...keys.map((key): Operation => ({ op: 'get', key })),
    make.list(''),
    make.list('b/', 2, true),
    { op: 'list', prefix: 'b/', after: 'b/\ue000', limit: 1, keysOnly: false },
  ];
  log.sendAll([put(keys, value), make.transaction(operations, comparisons)]);
  log.send(make.transaction(operations, [...comparisons.slice(0, -1), ...comparisons.slice(0, 2)]));
  log.send(make.transaction([{ op: 'deletePrefix', prefix: '' }, make.list('')]));
}

/** A transaction with more than eight conditions on values compares them in steps, one with fewer directly. */
function valueConditions(log: Log): void {
  const texts = [
    ...[
      '1',
      '1.0',
      '10e-1',
      '-0',
      '0',
      'true',
      'null',
      '"é"',
      '"\\u00e9"',
      '"\\ud83d\\udc18\\n"',
      '"\u{1f418}\\u000a"',
    ],
    ...['[]', '[ ]', '[1,2]', '[2, 1]', '{"a":1,"b":{}}', '{ "b": {}, "a": 1 }', '{"\\u0061":1,"b":{ }}'],
  ];
  const comparisons = texts.map((text): Operation => {
    const condition = { key: 'k', field: 'value', is: '=', value: Buffer.from(text) } as const;
    return { op: 'txn', if: [condition], then: [], else: [] };
  });
  texts.forEach((text, index) => {
    const near = comparisons.slice(Math.max(0, index - 3), index + 3);
    log.sendAll([put('k', Buffer.from(text)), make.transaction(comparisons), make.transaction(near)]);
  });
}

function stagingExpiry(log: Log): void {
  log.send(make.setRoot());
  for (const bytes of [log.encode(put('unauthenticated')), Uint8Array.of(1, 0)]) {
    log.sendAll([make.beginRestore('r'), make.chunk('r', 0, ['a'])], { actor: root });
    log.wait(599_999);
    log.sendBytes(bytes);
    log.wait(1);
    log.sendBytes(bytes);
    log.send(make.commit('r', 1, 1), { actor: root });
  }
}

function restoreRefusals(log: Log): void {
  const [begin, first, commit] = [make.beginRestore('r'), make.chunk('r', 0, ['a', 'b']), make.commit('r', 1, 2)];
  log.sendAll([make.beginRestore('r', 0), make.beginRestore('r', Number.MAX_SAFE_INTEGER), first]);
  log.sendAll([
    begin,
    make.chunk('r', 1, ['a']),
    begin,
    first,
    make.commit('r', 1, 3),
    begin,
    first,
    make.commit('r', 2, 2),
  ]);
  log.sendAll([make.beginRestore('r', 10, 4), first]);
  log.sendAll([make.beginRestore('r', 1, 0), put('outruns'), make.commit('r', 0, 0)]);
  log.sendAll([begin, make.beginRestore('s'), first, { kind: 'restore', id: 'r', step: 'abort' }]);
  log.send({ kind: 'restore', id: 's', step: 'abort' });
  for (const fingerprint of ['first', 'first', 'other']) {
    log.sendAll([begin, begin, first, first, put('replaced')]);
    log.send(commit, { key: 'commit', fingerprint });
  }
}

/** A chunk is refused above the quota, and staged keys are discarded when clients need their room. */
function restoreAtQuota(log: Log): void {
  const begin = make.beginRestore('r');
  log.send(make.announce(6400));
  for (const bytes of [6297, 6298]) {
    log.sendAll([make.beginRestore(`r${bytes}`), make.chunk(`r${bytes}`, 0, ['a'], make.padded(bytes))]);
  }
  log.sendAll([begin, make.chunk('r', 0, ['a'], make.padded(6000)), put('b', make.padded(194))]);
  log.sendAll([put('b', make.padded(195)), put('c'), make.commit('r', 1, 1)]);
  log.sendAll([acquire('x', 1), acquire('x', 2), begin, make.chunk('r', 0, ['a']), make.commit('r', 1, 1)]);
  log.sendAll([make.renew(['x', 1], ['x', 2]), make.revoke(1)]);
}

/** A command removes 64 expired entries. The lookup removes its own in addition, also the one without a token. */
function expiredIdempotencyKey(log: Log): void {
  for (const key of make.numbered('k', 140)) {
    log.send(make.remove('none'), { key, retentionMs: 1000 });
  }
  log.wait(1000);
  log.send(make.revoke(1), { key: 'k00139' });
  log.send(put('a'), { key: 'k00138', actor: actor('ann') });
  log.send({ kind: 'quota', step: 'expire' });
}

function deletionOrder(log: Log): void {
  const keys = ['c', '\u{1f418}', 'a', '\uffff', 'b', 'a'];
  for (const ending of ['revoke', 'expire', 'release'] as const) {
    log.send(acquire('z', 1, { ttlMs: 1000 }));
    const fence = log.revision;
    log.sendAll(keys.map((key) => put(key, make.json(1), { lease: 1 })));
    log.sendAll([acquire('y', 1, { ttlMs: 0 }), acquire('y', 2), acquire('z', 3)]);
    log.wait(ending === 'expire' ? 1000 : 0);
    log.send({ revoke: make.revoke(1), expire: make.expireLeases, release: release('z', fence) }[ending]);
    log.sendAll([make.revoke(2), make.revoke(3)]);
  }
}

/**
 * Each waiter asks with the expired lease that holds the next lock, so each grant frees that lock. Below level 5, one command
 * makes one of these grants, unless it is refused or malformed.
 */
function chainedGrantThen(next: Command): (log: Log) => void {
  return (log) => {
    log.send(acquire('lock1', 1));
    const fence = log.revision;
    log.sendAll([2, 3, 4].map((lease) => acquire(`lock${lease}`, lease, { ttlMs: 1000 })));
    for (const lease of [2, 3, 4, 5]) {
      log.send(acquire(`lock${lease - 1}`, lease), { key: `k${lease}`, retentionMs: 5000, actor: actor(`w${lease}`) });
    }
    log.wait(1500);
    log.send(release('lock1', fence));
    log.sendBytes(Uint8Array.of());
    log.send(make.requireTokens(true));
    log.sendAll([next, make.remove('none'), put('later'), make.transaction([make.list('')])]);
  };
}

function lockAttempts(log: Log): void {
  const keyed = { key: 'waiter', retentionMs: 3000 };
  log.send(acquire('x', 1));
  log.sendAll(
    make.range(11).map((asker) => acquire('x', 2 + asker, { asker })),
    keyed,
  );
  log.sendAll([make.leave('x', 2, 10), make.leave('x', 2, 4), make.renew(['x', 2], ['x', 1], ['x', 77])]);
  log.sendAll([make.revoke(1), make.leave('x', 2, 9)]);
  log.send(acquire('x', 50, { asker: 20 }), keyed);
  log.sendAll([make.leave('x', 2, 20), acquire('y', 3), make.leave('y', 3), acquire('y', 4)]);
  for (const rest of [{}, { waits: false, isLast: true }, {}] as const) {
    log.send(acquire('y', 5, rest), { key: 'last', retentionMs: 100 });
  }
  log.sendAll([make.grant(6), make.grant(7), acquire('y', 6, { ttlMs: 0 }), acquire('y', 7, { ttlMs: 0 })]);
  log.send(acquire('y', 8), { key: 'abandoned' });
  log.sendAll([
    acquire('y', 9),
    make.revoke(6),
    make.revoke(7),
    make.renew(['y', 6]),
    make.leave('y', 8),
    make.revoke(4),
  ]);
  log.wait(12_001);
  log.send(make.expireLeases);
  log.send(acquire('y', 10), { key: 'abandoned' });
}

function releasePermissions(log: Log): void {
  const [ann, bob, limitedAnn] = [actor('ann'), actor('bob'), { tokenId: 'ann2', tokenName: 'ann' }];
  log.sendAll([put('old'), make.requireTokens(true), make.setRoot()], { actor: root });
  log.send(make.createToken(ann, [{ access: 'write', prefix: '' }]), { actor: root, key: 'token' });
  for (const each of [bob, limitedAnn]) {
    log.send(make.createToken(each, [{ access: 'write', prefix: 'locks/' }]), { actor: root });
  }
  log.sendAll([make.grant(9), make.requireTokens(true)]);
  log.send(make.requireTokens(true), { actor: root });
  for (const each of [bob, limitedAnn, ann]) {
    log.send(acquire('locks/x', 1), { actor: ann });
    const fence = log.revision;
    log.sendAll([put(['\u{1f418}', '\uffff'], make.json(1), { lease: 1 }), acquire('locks/y', 1, { ttlMs: 0 })], {
      actor: ann,
    });
    const keepAlive: Command = { kind: 'lease', step: 'keepAlive', ids: [1, 9] };
    log.sendAll([keepAlive, release('locks/y', log.revision), release('locks/x', fence), make.revoke(1)], {
      actor: each,
    });
    log.send(make.revoke(1), { actor: root });
  }
}

function fullStore(log: Log): void {
  const keys = make.numbered('k', 10);
  log.sendAll([put(keys, make.padded(82)), make.announce(3300, 0), put('k00010', make.padded(83))]);
  log.sendAll([put('k00010', make.padded(82)), put('k00010', make.padded(82, 'w')), put('k00010', make.padded(83))]);
  const swap: Operation[] = [
    { op: 'delete', key: 'k00009' },
    { op: 'put', key: 'k00011', value: make.padded(82) },
  ];
  log.sendAll([make.transaction(swap), make.announce(2000, 900)]);
  const requests: Command[] = [
    put('new'),
    put('k00000', make.padded(82)),
    put('k00001', make.padded(82)),
    put('k00002', make.padded(82)),
    put('k00003', make.padded(2)),
    { kind: 'put', entries: [{ key: 'k00003', value: make.padded(500) }], condition: { kind: 'ifNoneMatch' } },
    { kind: 'delete', key: 'k00004', condition: { kind: 'ifNoneMatch' } },
    make.remove('k00004'),
    make.transaction([
      { op: 'txn', if: [], then: [{ op: 'deletePrefix', prefix: 'k0001' }, make.list('k', 1)], else: [] },
    ]),
    make.grant(1),
    make.removePrefix('k00005'),
  ];
  requests.forEach((command, index) => log.send(command, { key: `r${index}` }));
  log.sendAll(make.range(18).map((index) => acquire('x', 10 + index)));
  log.sendAll([
    make.grant(2),
    make.grant(3),
    make.grant(4),
    acquire('x', 11),
    acquire('x', 11, { value: make.padded(2000) }),
  ]);
  log.send(acquire('x', 40, { waits: false }));
  log.send(make.revoke(10), { key: 'revoke' });
  log.sendAll([{ kind: 'quota', step: 'forget', id: 'n1' }, put('new')]);
}

function malformed(log: Log): void {
  const nested = make
    .range(8)
    .reduce<Operation>((inner) => ({ op: 'txn', if: [], then: [inner], else: [] }), make.list(''));
  log.sendAll([put(''), put('a\0'), put('é'.repeat(513)), put('é'.repeat(512)), put([]), put(['a', 'a'])]);
  log.sendAll([
    put('a', Uint8Array.of()),
    put('a', Uint8Array.of(0x22, 0xff, 0x22)),
    put([...make.numbered('k', 300), 'k00007']),
  ]);
  log.sendAll([
    make.grant(0),
    make.grant(1, 999),
    acquire('', 1),
    make.beginRestore(''),
    make.createToken(actor('a'), []),
  ]);
  log.sendAll([make.transaction([nested]), make.transaction(make.range(129).map(() => make.list('')))]);
  log.send(put('a'), { key: 'a b' });
  log.send(put('a'), { actor: actor('') });
  log.sendBytes(Uint8Array.of(0));
}
