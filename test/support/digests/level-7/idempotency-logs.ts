import type { Command, Rule } from '../../../../src/state-machine/index.js';
import * as make from '../builders.js';
import { acquire, actor, json, padded, put, root } from '../builders.js';
import { atLevels } from '../directed-logs.js';
import { batch, detach } from '../level-6/builders.js';
import type { Log, LogDefinition, SendOptions } from '../log.js';
import { track } from './builders.js';

/** Which results are remembered for retries, for whom, and for how long. */
export const idempotencyLogs: readonly LogDefinition[] = [
  ...atLevels([7], 'the expiry of remembered results', expiry),
  ...atLevels([7], 'more expired results than one command removes', expiryBacklog, 40),
  ...atLevels([7], 'retries after a refusal by the quota', afterQuota),
  ...atLevels([7], 'retries after a refusal by a schema', afterSchema),
  ...atLevels([7], 'retries after a refusal for permissions', afterPermissions),
  ...atLevels([7], 'retries after a lost lock or a missing lease', afterLostLock),
  ...atLevels([7], 'retries of lease and lock requests', coordination),
  ...atLevels([7], 'restore steps with idempotency keys', restoreSteps),
  ...atLevels([7], 'retries of token changes', tokenChanges),
  ...atLevels([7], 'retries with another token', otherTokens),
  ...atLevels([7], 'releases without room for their results', releases),
  ...atLevels([7], 'retries with a full table of results', fullTable).map((log) => ({
    ...log,
    idempotencyLimits: { entriesMax: 2, bytesMax: 100_000 },
  })),
];

const [ann, bob] = [actor('ann'), actor('bob')];
const writeAll: readonly Rule[] = [{ access: 'write', prefix: '' }];
const writes = [put('a'), make.transaction([{ op: 'put', key: 'a', value: json(2) }]), batch(put('a'), put('b'))];

/** Sends each command twice. Its idempotency key is `key` and its position, so another call retries it again. */
function attempt(log: Log, commands: readonly Command[], { key = 'k', ...options }: SendOptions = {}): void {
  commands.forEach((command, position) => {
    log.sendAll([command, command], { ...options, key: `${key}${position}` });
  });
}

/** A retry does not prolong the retention, and the time of the state never goes back. */
function expiry(log: Log): void {
  const commands: Command[] = [...writes, { ...put('a'), condition: { kind: 'ifNoneMatch' } }, make.remove('a')];
  for (const ms of [0, 999, 1, -500, 1499, 1]) {
    log.wait(ms);
    attempt(log, commands, { retentionMs: 1000 });
    log.send(put('other'), { key: 'k0', fingerprint: 'other' });
  }
  log.wait(1000);
  log.send(put('without-key'));
  log.send(put('other'), { key: 'k0', fingerprint: 'other' });
}

function expiryBacklog(log: Log): void {
  make.numbered('k', 140).forEach((key) => log.send(make.remove('none'), { key, retentionMs: 1000 }));
  log.wait(1000);
  log.send(make.revoke(1), { key: 'k00139' });
  log.send(put('a'), { key: 'k00138', actor: ann });
  log.send({ kind: 'quota', step: 'expire' });
}

/** The first refusal is for the result, the second for the data. Only a batch remembers the second. */
function afterQuota(log: Log): void {
  log.send(put('full', padded(1000)));
  for (const capacity of [make.announce(1000, 0), make.announce(1000), make.announce(50_000), make.announce(1000, 0)]) {
    log.send(capacity);
    attempt(log, [...writes, track('c')]);
  }
}

function afterSchema(log: Log): void {
  const outdated = log.check();
  attempt(log, [track('a')], { key: 'attach' });
  for (const check of [undefined, outdated, log.check(0), log.check(), log.check(0), outdated]) {
    attempt(log, writes, { check });
  }
  log.send(put('a'), { key: 'corrected', check: log.check(0) });
  log.send(put('a', json(2)), { key: 'corrected', fingerprint: 'other', check: log.check() });
  attempt(log, [detach({ key: 'a' })], { key: 'detach' });
  attempt(log, [track('a')], { key: 'attach' });
}

/** Permissions are checked before the lookup, so a retry can be refused although the write has happened. */
function afterPermissions(log: Log): void {
  const readAll: readonly Rule[] = [{ access: 'read', prefix: '' }];
  log.send(make.setRoot());
  attempt(log, writes, { actor: ann });
  log.send(make.createToken(ann, readAll), { actor: root });
  for (const rules of [readAll, [{ access: 'write', key: 'b' }] as const, writeAll, readAll, writeAll]) {
    log.send({ kind: 'rights', step: 'change', id: 'ann', rules }, { actor: root });
    attempt(log, writes, { actor: ann });
  }
}

function afterLostLock(log: Log): void {
  const fence = { lock: 'x', fence: log.revision + 1 };
  for (const change of [make.expireLeases, acquire('x', 1), make.revoke(1)]) {
    log.send(change);
    attempt(log, [...writes.slice(0, 2), make.remove('a')], { fence });
    attempt(log, [batch({ ...put('b'), fence }), put('c', json(1), { lease: 1 })], { key: 'other' });
  }
}

/** Each attempt proposes a new lease, and continues with that of the first. */
function coordination(log: Log): void {
  log.send(acquire('x', 1));
  [make.expireLeases, ...[1, 10, 11].map(make.revoke)].forEach((change, asker) => {
    const lease = 10 * (asker + 1);
    log.send(change);
    attempt(log, [make.grant(lease), acquire('x', lease + 1, { asker }), acquire('x', lease + 2, { waits: false })]);
    log.wait(1000);
  });
}

/** Only a commit is remembered. Any step that finds its key discards its own staging area. */
function restoreSteps(log: Log): void {
  const restore = (id: string, options: SendOptions, keyCount = 1): void => {
    attempt(log, [make.beginRestore(id)], options);
    log.send(make.chunk(id, 0, ['a']));
    attempt(log, [make.commit(id, 1, keyCount)], options);
  };
  attempt(log, writes, { key: 'before' });
  restore('refused', {}, 2);
  restore('first', {});
  attempt(log, writes, { key: 'before' });
  restore('retry', {});
  restore('reuse', { fingerprint: 'other' });
  for (const fingerprint of ['f', 'other']) {
    log.send(make.beginRestore('staged'));
    ['first', 'staged'].forEach((id) => log.send(make.commit(id, 0, 0), { key: 'k0', fingerprint }));
    log.send(make.commit('staged', 0, 0));
  }
  log.wait(30_000);
  restore('late', {});
}

function tokenChanges(log: Log): void {
  const change: Command = { kind: 'rights', step: 'change', id: 'ann', rules: [{ access: 'admin' }] };
  const remove: Command = { kind: 'rights', step: 'remove', id: 'ann' };
  const commands = [change, remove, make.createToken(ann, writeAll), make.requireTokens(true), make.setRoot('b', true)];
  log.send(make.setRoot());
  for (const ms of [0, 0, 0, 30_000]) {
    log.wait(ms);
    attempt(log, commands, { actor: root });
  }
  log.send(change, { actor: root });
  attempt(log, [remove], { actor: ann });
}

/** Results belong to the name of a token. Those without a token are found by everyone with the same fingerprint. */
function otherTokens(log: Log): void {
  const rotated = { tokenId: 'ann2', tokenName: 'ann' };
  log.send(put('a'), { key: 'anonymous' });
  log.send(make.setRoot());
  [ann, bob, rotated].forEach((each) => log.send(make.createToken(each, writeAll), { actor: root }));
  log.send(put('a'), { key: 'anonymous', actor: ann });
  log.send(put('b'), { key: 'anonymous', actor: bob, fingerprint: 'other' });
  [ann, bob, rotated, undefined].forEach((each) => log.send(put('a'), { key: 'k', actor: each }));
  log.sendAll([make.requireTokens(true), { kind: 'rights', step: 'remove', id: 'ann' }], { actor: root });
  [ann, rotated, undefined].forEach((each) => log.send(put('a'), { key: 'k', actor: each }));
}

/** The first results fit into the overdraft. Later releases are executed, but their retries are refused. */
function releases(log: Log): void {
  const leases = make.range(6).map((index) => index + 1);
  log.sendAll([put('full', padded(1000)), make.setRoot(), ...leases.map((lease) => make.grant(lease))]);
  log.sendAll([make.createToken(ann, writeAll), acquire('x', 9)], { actor: root });
  const commands: Command[] = [
    ...leases.map(make.revoke),
    make.release('x', log.revision),
    { kind: 'rights', step: 'remove', id: 'ann' },
  ];
  log.send(make.announce(1000, 1000));
  attempt(log, [...commands, make.remove('none'), make.remove('full')], { actor: root });
  log.wait(30_000);
  attempt(log, commands, { actor: root });
}

function fullTable(log: Log): void {
  log.send(make.grant(1));
  attempt(log, [put('a'), put('b')], { key: 'first', retentionMs: 1000 });
  for (const ms of [999, 1]) {
    log.wait(ms);
    attempt(log, [make.revoke(1), ...writes]);
  }
}
