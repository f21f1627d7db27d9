import type { Command, Rule } from '../../../../src/state-machine/index.js';
import * as make from '../builders.js';
import { acquire, json, put, root } from '../builders.js';
import { atLevels } from '../directed-logs.js';
import type { Log, LogDefinition } from '../log.js';
import { batch, binary, bind, identity, putBytes } from './builders.js';

/** Tokens that are bound to the subject or group of a JWT (ADR 33). */
export const bindingLogs: readonly LogDefinition[] = [
  ...atLevels([6], 'changes of bound tokens', changes, 4),
  ...atLevels([6], 'the leases, locks and idempotency keys of a subject', ownership),
];

const rules: readonly Rule[] = [{ access: 'write', prefix: 'a/' }];
const team = bind('team', { issuer: 'sso', group: 'é team' }, rules);
const own = bind('own', { issuer: 'sso', subject: 'eve' }, rules, 5000);
const [eve, joe, eveByOwnToken] = [identity('team', 'eve'), identity('team', 'joe'), identity('own', 'eve')];

function changes(log: Log): void {
  log.sendAll([make.setRoot(), team]);
  log.sendAll([team, team], { actor: root, key: 'k' });
  log.sendAll([team, own, ...['twin', 'bad id'].map((id) => bind(id, { issuer: 'sso', subject: 'eve' }, rules))], {
    actor: root,
  });
  log.sendAll([put('a/1'), put('b'), own], { actor: eve });
  log.send({ kind: 'rights', step: 'change', id: 'team', rules: [{ access: 'admin' }] }, { actor: root });
  log.sendAll([make.beginRestore('r'), make.commit('r', 0, 0), put('b')], { actor: eve });
  log.sendAll([{ kind: 'rights', step: 'remove', id: 'team' }, put('a/1')], { actor: eve });
  for (const nowMs of [86_404_999, 86_405_000]) {
    log.send({ kind: 'rights', step: 'expire', nowMs });
    log.send(put('a/1'), { actor: eveByOwnToken });
  }
}

/** They follow the subject from token to token. An unbound token owns leases by its own name, whatever the actor says. */
function ownership(log: Log): void {
  log.send(make.setRoot());
  log.sendAll([team, own, make.createToken({ tokenId: 'plain', tokenName: 'team' }, rules)], { actor: root });
  log.sendAll([make.grant(1), acquire('a/lock', 2)], { actor: eve });
  const fence = log.revision;
  log.send(acquire('a/lock', 3), { actor: joe });
  const uses: Command[] = [
    put('a/1', json(1), { lease: 1 }),
    batch(putBytes('a/2', binary(), { lease: 1 }), put('a/3')),
    make.transaction([{ op: 'put', key: 'a/4', value: json(1), lifetime: { lease: 1 } }]),
    { kind: 'lease', step: 'keepAlive', ids: [1, 2] },
    acquire('a/other', 1, { ttlMs: 0 }),
  ];
  for (const actor of [eve, joe, eveByOwnToken, identity('plain', 'eve')]) {
    log.sendAll(uses, { actor });
    log.send(make.grant(10), { actor, key: 'grant' });
  }
  log.send(make.revoke(1), { actor: joe });
  log.sendAll([make.revoke(1), make.release('a/lock', fence), make.revoke(3)], { actor: eveByOwnToken });
  log.send(make.revoke(3), { actor: joe });
}
