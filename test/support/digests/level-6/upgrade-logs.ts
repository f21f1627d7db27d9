import * as make from '../builders.js';
import { acquire, actor, json, put, root } from '../builders.js';
import { atLevels } from '../directed-logs.js';
import type { Log, LogDefinition } from '../log.js';
import { attach, batch, bind, bytesChunk, commitWith, putBytes, schema } from './builders.js';

/** The raise from level 5, and the results that level 6 corrects. */
export const upgradeLogs: readonly LogDefinition[] = [
  acrossRaise('leases without an owner', ownerlessLeases),
  acrossRaise('the author of an expiry', expiryAuthor),
  acrossRaise('releases without room for their results', releases),
  acrossRaise('the commands of level 6', newCommands),
  ...atLevels([5], 'a raise to level 6 during a restore and a lock wait that began', workInProgress, 4),
];

/** Writes the same commands before and after the raise. */
function acrossRaise(name: string, write: (log: Log, level: number) => void): LogDefinition {
  return {
    name: `${name} at levels 5 and 6`,
    interval: 8,
    write: (log) => {
      for (const level of [5, 6]) {
        log.send(make.level(level));
        write(log, level);
      }
    },
  };
}

function ownerlessLeases(log: Log): void {
  const ann = actor('ann');
  log.sendAll([make.grant(1, 1000), make.grant(2, 1000), make.grant(3, 1000)]);
  log.sendAll([put('b/1', json(1), { lease: 1 }), put('a/2', json(1), { lease: 2 }), make.setRoot()]);
  log.sendAll([make.createToken(ann, [{ access: 'write', prefix: 'a/' }]), make.requireTokens(true)], { actor: root });
  [1, 2, 3].forEach((lease) => log.send(put(`a/${lease}`, json(2), { lease }), { actor: ann }));
  log.sendAll([{ kind: 'lease', step: 'keepAlive', ids: [1, 2, 3] }, make.revoke(1)], { actor: ann });
  log.wait(1000);
  log.send(make.revoke(1), { actor: ann });
  log.sendAll([make.expireLeases, make.requireTokens(false)], { actor: root });
}

function expiryAuthor(log: Log): void {
  log.sendAll([acquire('x', 1, { ttlMs: 1000 }), put('of-x', json(1), { lease: 1 })], { actor: actor('holder') });
  log.wait(1500);
  log.sendAll([acquire('x', 2), make.revoke(2)], { actor: actor('ann') });
}

function releases(log: Log): void {
  const leases = make.range(8).map((index) => index + 1);
  log.sendAll([make.announce(5000), put('full', make.padded(1000)), make.announce(1000, 1000)]);
  log.sendAll([...leases.map((lease) => make.grant(lease)), acquire('x', 9)]);
  [...leases.map(make.revoke), make.release('x', log.revision)].forEach((command, index) => {
    log.sendAll([command, command], { key: `k${index}` });
  });
  log.wait(30_000);
  log.send({ kind: 'quota', step: 'expire' });
}

/** Nodes do not propose them below level 6, but the state machine applies them. */
function newCommands(log: Log, level: number): void {
  const name = `k${level}`;
  log.sendAll([putBytes(name), attach(schema({ key: name })), make.setRoot()]);
  log.send(batch(putBytes(name), put(name)), { key: name, check: log.check(0) });
  log.send(bind(name, { issuer: 'sso', subject: name }, [{ access: 'admin' }]), { actor: root });
}

function workInProgress(log: Log): void {
  log.send(put('k'), { key: 'k' });
  log.sendAll([acquire('x', 1), acquire('x', 2), make.beginRestore('r'), make.chunk('r', 0, ['a'])]);
  log.sendAll([make.level(6, 100), make.level(5), batch(make.remove(make.holderKey('x', 1)), putBytes('k'))]);
  log.send(put('k'), { key: 'k' });
  log.sendAll([bytesChunk('r', 1, ['b']), commitWith('r', { chunkCount: 2, keyCount: 2 }, [schema({ key: 'a' })])]);
  log.send(make.transaction([make.list('')]));
}
