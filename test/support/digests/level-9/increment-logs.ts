import type { Command } from '../../../../src/state-machine/index.js';
import * as make from '../builders.js';
import { acquire, actor, json, padded, put, root } from '../builders.js';
import { atLevels } from '../directed-logs.js';
import { attach, batch, putBytes, schema } from '../level-6/builders.js';
import { sendValid } from '../level-7/builders.js';
import { mayWrite } from '../level-8/builders.js';
import type { Log, LogDefinition } from '../log.js';
import { get, increment, incrementOperation, sendKeyed } from './builders.js';

type Add = (...add: Parameters<typeof increment>) => Command;

const adds: Readonly<Record<string, Add>> = {
  commands: increment,
  batches: (...add) => batch(increment(...add)),
  transactions: (...add) => make.transaction([incrementOperation(...add), get(add[0])]),
};

const cases = { sumsAndBounds, otherValues, lifetimes, retries, atQuota, permissionsAndSchemas };

/** Increments as commands, and as operations of batches and transactions. */
export const incrementLogs: readonly LogDefinition[] = [
  ...Object.entries(adds).flatMap(([name, add]) =>
    atLevels([9], `increments in ${name}`, (log) => {
      Object.values(cases).forEach((write) => {
        write(log, add);
        log.send(make.removePrefix(''));
      });
    }),
  ),
  ...atLevels([9], 'increments among other writes of a batch', withinBatch, 2),
  ...atLevels([9], 'increments among other operations of a transaction', withinTransaction, 4),
];

function sumsAndBounds(log: Log, add: Add): void {
  log.send(make.history(20_000));
  log.sendAll([1, 9, 0, -10, -1].map((by) => add('n', { by })));
  log.sendAll([4, 3, 0, -5, -4].map((by) => add('n', { by, min: -2, max: 2 })));
  log.sendAll([add('missing', { max: 0 }), add('missing', { min: 2 })]);
  for (const sign of [1, -1]) {
    const most = sign * Number.MAX_SAFE_INTEGER;
    log.sendAll([most, sign, most, -most].map((by) => add('wide', { by })));
  }
}

function otherValues(log: Log, add: Add): void {
  const spaced = [63, 64].map((spaces) => `${' '.repeat(spaces)}7`);
  for (const text of ['"5"', '5.0', '1e2', 'null', '[1]', '-0', '\t5\r\n', '9007199254740992', ...spaced]) {
    log.sendAll([put('n', Buffer.from(text)), add('n', { by: -1 })]);
  }
  log.sendAll([putBytes('n', json(5)), add('n')]);
}

function lifetimes(log: Log, add: Add): void {
  log.sendAll([make.grant(1, 2000), make.grant(2), put('permanent')]);
  log.sendAll([add('expiring', { lifetime: { ttlMs: 2000 } }), add('leased', { lifetime: { lease: 1 } })]);
  [undefined, { ttlMs: 5000 }, { lease: 2 }, { lease: 99 }].forEach((lifetime, index) => {
    log.wait(400);
    log.sendAll(['permanent', 'expiring', 'leased', `new${index}`].map((key) => add(key, { lifetime })));
  });

  // These keys have expired, but are not deleted yet.
  log.wait(400);
  log.sendAll([add('expiring', { lifetime: { ttlMs: 1000 } }), add('leased'), make.expireLeases]);
  log.wait(1000);
  log.sendAll([make.expireLeases, make.revoke(2)]);
}

/** A retry gets the first sum or refusal, although the values have changed. */
function retries(log: Log, add: Add): void {
  const commands = [add('n', { by: -7 }), add('n', { min: 0 }), add('text')];
  log.send(put('text', json('5')));
  sendKeyed(log, commands);
  log.send(put(['n', 'text']));
  for (const ms of [29_999, 1]) {
    log.wait(ms);
    sendKeyed(log, commands);
  }
  log.send(add('n'), { key: 'k0', fingerprint: 'other' });
  log.send(add('n'), { key: 'late', expiresMs: log.timeMs });
}

function atQuota(log: Log, add: Add): void {
  log.sendAll([put('full', padded(1000)), put('n', json(8)), make.announce(1000, 0)]);
  log.sendAll([add('n'), add('n'), add('n', { by: -9 }), add('new')]);
  log.send(add('n'), { key: 'full' });
  log.send(make.announce(100_000));
}

function permissionsAndSchemas(log: Log, add: Add): void {
  const ann = actor('ann');
  log.send(make.setRoot());
  log.sendAll([make.createToken(ann, mayWrite('a/')), make.requireTokens(true), make.grant(5)], { actor: root });
  log.sendAll([add('a/n'), add('b'), add('a/leased', { lifetime: { lease: 5 } })], { actor: ann });
  log.send(acquire('a/x', 6), { actor: ann });
  [log.revision, 1].forEach((fence) => log.send(add('a/n'), { actor: ann, fence: { lock: 'a/x', fence } }));
  log.send(attach(schema({ prefix: 'a/n' })), { actor: root });
  log.send(add('a/n'), { actor: ann });
  log.send(add('a/n'), { actor: ann, check: log.check(0) });
  sendValid(log, [add('a/other'), make.requireTokens(false)], { actor: root });
}

function withinBatch(log: Log): void {
  const limited = increment('n', { max: 2, lifetime: { ttlMs: 1000 } });
  const commands = [
    batch(limited, limited, limited, put('text', json('5')), increment('text')),
    batch(make.remove('n'), increment('n', { by: -3 }), { ...increment('n'), fence: { lock: 'x', fence: 1 } }),
  ];
  sendKeyed(log, [...commands, ...commands]);
  sendKeyed(log, commands);
}

/** A refused increment undoes the whole transaction, and a condition sees a key that has expired. */
function withinTransaction(log: Log): void {
  const window = incrementOperation('n', { lifetime: { ttlMs: 1000 } });
  const exists = { key: 'n', field: 'version', is: '>', number: 0 } as const;
  const nested = { op: 'txn', if: [exists], then: [window], else: [incrementOperation('other')] } as const;
  const commands = [
    make.transaction([nested, get('other')]),
    make.transaction([window, incrementOperation('other', { by: 5 }), make.list('')]),
    make.transaction([{ op: 'put', key: 'text', value: json('5') }, window, incrementOperation('other', { max: 0 })]),
    make.transaction([window, { op: 'put', key: 'large', value: padded(1024) }, get('large')]),
    make.transaction([window, incrementOperation('large')]),
  ];
  sendKeyed(log, commands);
  sendKeyed(log, commands);
  log.wait(1000);
  log.sendAll([make.transaction([window], [exists]), make.transaction([nested]), make.transaction([window])]);
  log.send(make.expireLeases);
}
