import * as make from '../builders.js';
import { acquire, actor, json, padded, put } from '../builders.js';
import { atLevels } from '../directed-logs.js';
import { attach, batch, bytesChunk, commitWith, detach, putBytes, schema } from '../level-6/builders.js';
import type { Log, LogDefinition } from '../log.js';
import { keep, keepOperation, sendValid, track } from './builders.js';

/** Lasting versions (ADR 35), and the raise from level 6 that begins them. */
export const versionLogs: readonly LogDefinition[] = [
  ...atLevels([7], 'lasting versions of each kind of change', changes, 4),
  ...atLevels([7], 'lasting versions of commands that are applied in steps', bulkChanges, 4),
  ...atLevels([7], 'the eviction of lasting versions', eviction, 4),
  ...atLevels([7], 'lasting versions as schemas are attached and detached', schemaChanges, 4),
  ...atLevels([7], 'lasting versions across restores', restores, 4),
  ...atLevels([6], 'a raise to level 7 with schemas that were attached', raise(0), 4),
  ...atLevels([6], 'a raise to level 7 with a bump and schemas that were attached', raise(100), 4),
  ...atLevels([6], 'a raise to level 7 during a restore and a lock wait that began', workInProgress, 4),
];

function changes(log: Log): void {
  log.sendAll(['a', 'b', make.holderKey('x', 2)].map(track));
  sendValid(log, [put('a'), putBytes('a'), make.remove('a'), make.remove('a')], { actor: actor('ann') });
  log.send(make.history(100_000, 1));
  sendValid(log, [batch(put('a'), put('a', json(2)), make.remove('a')), put(['a', 'b', 'c'])]);
  sendValid(log, [make.transaction([keepOperation('a'), { op: 'deletePrefix', prefix: 'b' }]), make.removePrefix('')]);
  sendValid(log, [acquire('x', 1), put('a', json(1), { lease: 1 }), put('b', json(1), { ttlMs: 1000 })]);
  log.send(acquire('x', 2), { actor: actor('bob') });
  log.wait(1000);
  log.sendAll([make.revoke(1), make.expireLeases, make.history(100_000, log.revision)]);
  log.send(put('a'), { check: log.check(0) });
}

function bulkChanges(log: Log): void {
  const keys = make.numbered('k/', 300);
  sendValid(log, [track('k/00000'), track('k/00299'), track('k/missing'), make.grant(1), put(keys)]);
  log.whileFrozen(() => {
    sendValid(log, [make.removePrefix('k/'), put(keys, json(2), { lease: 1 }), make.revoke(1)]);
  });
}

function eviction(log: Log): void {
  // Both keys have four bytes. Their byte order, which breaks a tie, differs from their order in UTF-16.
  const tied = ['\u{1f418}', '\uffffa'];
  sendValid(log, [make.history(6001), ...[...tied, 'busy'].map(track), put(tied)]);
  make.range(6).forEach((index) => {
    sendValid(log, [put('busy', json(index))]);
  });
  log.whileFrozen(() => {
    sendValid(log, [put(tied), make.history(2100), make.history(1100), make.history(6001)]);
  });

  // The first version fills the budget exactly.
  log.sendAll(tied.map((key) => detach({ key })));
  sendValid(log, [put('busy', padded(2484)), put('busy', padded(2485)), put('busy'), make.history(0), put('busy')]);
}

function schemaChanges(log: Log): void {
  log.sendAll([make.history(4000), put('forgotten')], { actor: actor('ann') });
  log.sendAll(make.range(6).map(() => put('large', padded(1500))));
  log.send(put(['known', 'p/1']), { actor: actor('bob') });
  log.sendAll([...['forgotten', 'known', 'large', 'missing'].map(track), attach(schema({ prefix: 'p/' }))]);
  sendValid(log, [put(['known', 'p/1']), attach(schema({ key: 'known' })), detach({ prefix: 'known' })]);
  log.whileFrozen(() => {
    sendValid(log, [detach({ key: 'known' }), put('known'), track('known')]);
  });

  // Versions are outside the quota, but schemas are not.
  sendValid(log, [make.announce(1000), put('known', json(2)), track('p/1')]);
}

function restores(log: Log): void {
  const staging = [make.beginRestore('r'), make.chunk('r', 0, ['a', 'b']), bytesChunk('r', 1, ['c'])];
  const schemas = ['a', 'c', 'missing'].map((key) => schema({ key }));
  sendValid(log, [track('a'), track('b'), put(['a', 'b']), ...staging, put('a'), make.commit('r', 2, 4)]);
  log.whileFrozen(() => {
    sendValid(log, [...staging, commitWith('r', { chunkCount: 2, keyCount: 3 }, schemas), put(['a', 'b', 'c'])]);
  });
  sendValid(log, [make.level(7, 100), put('a'), ...staging, make.commit('r', 2, 3), put('a')]);
}

/** The budget has room for the first versions of the two smallest values. */
function raise(bump: number): (log: Log) => void {
  return (log) => {
    log.sendAll([make.history(4000), ...['a', 'b', 'c', 'missing'].map(track)]);
    sendValid(log, [put('a', padded(900)), putBytes('b'), put('c', json(1), { ttlMs: 1000 })], { actor: actor('ann') });
    log.wait(500);
    // Nodes do not propose a kept lifetime below level 7, but the state machine applies it.
    sendValid(log, [keep('c'), make.level(7, bump), keep('c'), make.level(7), make.level(6), put('missing')]);
    log.wait(500);
    log.send(make.expireLeases);
  };
}

function workInProgress(log: Log): void {
  log.send(put('k'), { key: 'k' });
  log.sendAll([track('k'), acquire('x', 1), acquire('x', 2), make.beginRestore('r'), make.chunk('r', 0, ['a'])]);
  log.sendAll([make.level(7), make.revoke(1)]);
  log.send(put('k'), { key: 'k' });
  sendValid(log, [commitWith('r', { chunkCount: 1, keyCount: 1 }, [schema({ key: 'a' })]), keep('a')]);
}
