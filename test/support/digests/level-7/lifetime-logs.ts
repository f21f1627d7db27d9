import type { Command } from '../../../../src/state-machine/index.js';
import * as make from '../builders.js';
import { acquire, actor, json, padded, put, root } from '../builders.js';
import { atLevels } from '../directed-logs.js';
import { batch, putBytes } from '../level-6/builders.js';
import type { Log, LogDefinition } from '../log.js';
import { keep, keepOperation } from './builders.js';

type Write = (...put: Parameters<typeof keep>) => Command;

const writes: Readonly<Record<string, Write>> = {
  puts: keep,
  batches: (...write) => batch(keep(...write)),
  transactions: (...write) => make.transaction([keepOperation(...write), { op: 'get', key: write[0] }]),
};

/** Puts that keep the lifetime of their key. */
export const lifetimeLogs: readonly LogDefinition[] = [
  ...Object.entries(writes).flatMap(([name, write]) =>
    atLevels([7], `kept lifetimes in ${name}`, (log) => {
      eachLifetime(log, write);
      atQuota(log, write);
      foreignLease(log, write);
    }),
  ),
  ...atLevels([7], 'kept lifetimes after earlier writes of a batch', withinBatch, 2),
];

function eachLifetime(log: Log, write: Write): void {
  log.sendAll([make.grant(1, 2000), make.grant(2), putBytes('permanent'), acquire('x', 3), acquire('x', 4)]);
  log.sendAll([put('expiring', json(1), { ttlMs: 2000 }), put('leased', json(1), { lease: 1 })]);
  [undefined, { ttlMs: 5000 }, { lease: 2 }, { lease: 99 }].forEach((ifCreated, index) => {
    log.wait(400);
    log.sendAll(['permanent', 'expiring', 'leased', `new${index}`].map((key) => write(key, json(index), ifCreated)));
  });
  log.send(write(make.holderKey('x', 3)));

  // These keys have expired, but are not deleted yet.
  log.wait(500);
  log.sendAll([write('expiring'), write('leased'), make.expireLeases, write('expiring')]);
  log.sendAll([...[2, 3, 4].map(make.revoke), make.removePrefix('')]);
}

function atQuota(log: Log, write: Write): void {
  log.sendAll([put('expiring', padded(500), { ttlMs: 9000 }), put('permanent', padded(500)), make.announce(1000)]);
  for (const key of ['expiring', 'permanent', 'new']) {
    log.sendAll([501, 500, 499].map((bytes) => write(key, padded(bytes), { ttlMs: 1000 })));
  }
  log.send(make.announce(100_000));
}

/** Keeping a lease needs no permission for it, but naming it does. */
function foreignLease(log: Log, write: Write): void {
  const ann = actor('ann');
  log.send(make.setRoot());
  log.sendAll([make.createToken(ann, [{ access: 'write', prefix: 'a/' }]), make.requireTokens(true)], { actor: root });
  log.sendAll([make.grant(5), put(['a/1', 'b'], json(1), { lease: 5 })], { actor: root });
  log.sendAll([write('a/1'), write('b')], { actor: ann });
  ['a/1', 'a/2'].forEach((key) => log.send(write(key, json(3), { lease: 5 }), { actor: ann }));
  log.send(make.revoke(5), { actor: root });
}

function withinBatch(log: Log): void {
  log.send(batch(put('a', json(1), { ttlMs: 1000 }), keep('a'), keep('b', json(1), { ttlMs: 1000 }), keep('b')));
  log.wait(500);
  log.send(batch(make.remove('a'), keep('a'), { ...keep('b'), condition: { kind: 'ifNoneMatch' } }));
  log.send(batch({ ...keep('b'), isBytes: true }));
  log.wait(500);
  log.send(make.expireLeases);
}
