import type { Operation } from '../../../../src/state-machine/index.js';
import * as make from '../builders.js';
import { json, put } from '../builders.js';
import { atLevels } from '../directed-logs.js';
import { keepOperation } from '../level-7/builders.js';
import type { Log, LogDefinition } from '../log.js';
import { get, incrementOperation, sendKeyed } from './builders.js';

/** What a transaction reads is remembered and hashed. At level 9, its items say nothing of the time that a key has left. */
export const readLogs: readonly LogDefinition[] = atLevels(
  [9],
  'remembered transactions that write and read keys with a TTL',
  writeAndRead,
  4,
);

function writeAndRead(log: Log): void {
  const lifetime = { ttlMs: 5000 };
  const writes: ((key: string) => Operation)[] = [
    (key) => ({ op: 'put', key, value: json(1), lifetime }),
    (key) => ({ op: 'put', key, value: json(1), lifetime: { lease: 1 } }),
    (key) => keepOperation(key, json(2), lifetime),
    (key) => incrementOperation(key, { lifetime }),
  ];
  const commands = writes.flatMap((write, position) => {
    const prefix = `${position}/`;
    const [created, existing] = [`${prefix}created`, `${prefix}existing`];
    log.send(put([existing, `${prefix}untouched`], json(1), { ttlMs: 3000 }));
    const reads: Operation[] = [
      get(created),
      get(existing),
      get(`${prefix}untouched`),
      make.list(prefix),
      make.list(prefix, 2, true),
      { op: 'txn', if: [], then: [get(created), make.list(existing)], else: [] },
    ];
    return reads.map((read) => make.transaction([write(created), write(existing), read]));
  });
  log.send(make.grant(1, 4000));
  for (const ms of [500, 1000]) {
    log.wait(ms);
    sendKeyed(log, commands);
  }

  // All keys have expired, but are not deleted yet.
  log.wait(4000);
  log.send(make.transaction([get('0/created'), make.list('1/')]), { key: 'expired' });
  log.send(make.expireLeases);
  sendKeyed(log, commands);
}
