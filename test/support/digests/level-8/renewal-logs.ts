import type { Rule } from '../../../../src/state-machine/index.js';
import * as make from '../builders.js';
import { acquire, actor, json, put, root } from '../builders.js';
import { atLevels } from '../directed-logs.js';
import { bind, identity } from '../level-6/builders.js';
import type { Log, LogDefinition } from '../log.js';
import { changeRules, keepAlive, mayWrite } from './builders.js';

/** Renewals that need permission once the rules have changed. */
export const renewalLogs: readonly LogDefinition[] = [
  ...atLevels([8], 'renewals after changes of the rules', changedRules),
  ...atLevels([8], 'renewals with a key that an admin attached', attachedKey),
  ...atLevels([8], 'renewals with another token', otherTokens),
  ...atLevels([8], 'renewals by lock requests', lockRequests),
  ...atLevels([8], 'renewals of a lock that was granted to a waiter', grantedWaiter),
  ...atLevels([8], 'renewals while tokens are optional', optionalTokens),
];

const ann = actor('ann');

/** Requires tokens, and gives Ann lease 1 with a key that she may not write. */
export function leaseWithForeignKey(log: Log): void {
  log.send(make.setRoot());
  log.sendAll([make.createToken(ann, mayWrite('a/')), make.requireTokens(true)], { actor: root });
  log.send(make.grant(1), { actor: ann });
  log.send(put('foreign', json(1), { lease: 1 }), { actor: root });
}

/** Each lease of a command succeeds or fails alone. One that was refused expires after its TTL. */
function changedRules(log: Log): void {
  const ruleSets: Rule[][] = [
    mayWrite('a/', '\u{1f418}'),
    mayWrite('\u{1f418}', 'a/'),
    [{ access: 'write', key: 'a/2' }],
    [{ access: 'admin' }],
    [{ access: 'read', prefix: '' }],
  ];
  leaseWithForeignKey(log);
  log.sendAll([make.grant(2), make.grant(3), make.grant(4)], { actor: ann });
  log.sendAll([put('a/2', json(1), { lease: 2 }), put(['a/3', 'a/4'], json(1), { lease: 3 })], { actor: ann });
  for (const rules of ruleSets) {
    log.wait(1000);
    log.send(changeRules(ann, rules), { actor: root });
    log.send(keepAlive(1, 2, 3, 3, 4, 99), { actor: ann });
  }
  log.wait(59_000);
  log.send(make.expireLeases);
}

function attachedKey(log: Log): void {
  const [same, wider] = [changeRules(ann, mayWrite('a/')), changeRules(ann, mayWrite('a/', 'b/'))];
  leaseWithForeignKey(log);
  for (const change of [same, wider, same, keepAlive(1), make.remove('foreign')]) {
    log.wait(1000);
    log.send(change, { actor: root });
    log.send(keepAlive(1), { actor: ann });
  }
}

/** The rules count, not the token that has them. */
function otherTokens(log: Log): void {
  leaseWithForeignKey(log);
  log.send(bind('team', { issuer: 'sso', group: 'team' }, mayWrite('a/')), { actor: root });
  log.sendAll([make.grant(2), put('a/2', json(1), { lease: 2 })], { actor: identity('team', 'eve') });
  ['a/', 'b/', ''].forEach((prefix, position) => {
    const rotated = { tokenId: `ann${position}`, tokenName: 'ann' };
    const bound = bind(`own${position}`, { issuer: 'sso', subject: 'eve' }, mayWrite(prefix));
    log.sendAll([make.createToken(rotated, mayWrite(prefix)), bound], { actor: root });
    for (const each of [rotated, ann, identity(`own${position}`, 'eve'), identity('team', 'joe'), undefined]) {
      log.wait(100);
      log.send(keepAlive(1, 2), { actor: each });
    }
  });
}

/** A retry renews the lease of its first attempt, but records the new rules only if they permit that. */
function lockRequests(log: Log): void {
  leaseWithForeignKey(log);
  log.send(acquire('a/own', 2), { actor: ann, key: 'k' });
  log.send(put('foreign2', json(1), { lease: 2 }), { actor: root });
  [mayWrite('a/'), mayWrite('a/', 'b/'), mayWrite('a/'), mayWrite(''), mayWrite('b/')].forEach((rules, asker) => {
    log.wait(1000);
    log.send(changeRules(ann, rules), { actor: root });
    log.send(acquire('a/shared', 1, { ttlMs: 0 }), { actor: ann });
    log.send(acquire('a/own', 10 + asker, { asker }), { actor: ann, key: 'k' });
    log.send(keepAlive(1, 2), { actor: ann });
  });
}

/** The lease is created by another caller's command, so it has no rules until its first renewal. */
function grantedWaiter(log: Log): void {
  leaseWithForeignKey(log);
  log.send(acquire('a/x', 2), { actor: root });
  log.send(acquire('a/x', 3), { actor: ann });
  log.send(make.revoke(2), { actor: root });
  for (const prefix of ['b/', 'a/']) {
    log.wait(1000);
    log.send(changeRules(ann, mayWrite(prefix)), { actor: root });
    log.sendAll([make.renew(['a/x', 3]), keepAlive(3)], { actor: ann });
  }
}

/** An unchecked renewal clears the recorded rules. */
function optionalTokens(log: Log): void {
  leaseWithForeignKey(log);
  log.send(make.requireTokens(false), { actor: root });
  log.sendAll([keepAlive(1), make.grant(2), acquire('a/x', 3)], { actor: ann });
  log.sendAll([make.grant(4), put('a/4', json(1), { lease: 4 })]);
  log.send(make.requireTokens(true), { actor: root });
  log.send(keepAlive(1, 2, 3, 4), { actor: ann });
}
