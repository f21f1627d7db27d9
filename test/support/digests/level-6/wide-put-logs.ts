import type { Lifetime } from '../../../../src/state-machine/index.js';
import * as make from '../builders.js';
import { json, padded, put } from '../builders.js';
import { atLevels } from '../directed-logs.js';
import type { Log, LogDefinition } from '../log.js';
import { attach, batch, binary, identity, putBytes, schema } from './builders.js';

/** Puts that are applied in steps, among the features of level 6. */
export const widePutLogs: readonly LogDefinition[] = [
  ...atLevels([6], 'puts of 300 keys over bytes and under a schema', overBytes, 4),
  ...atLevels([6], 'puts of 300 permanent keys around the size of the history', aroundHistory()),
  ...atLevels([6], 'puts of 300 leased keys around the size of the history', aroundHistory({ lease: 1 })),
  ...atLevels([6], 'puts of 300 expiring keys around the size of the history', aroundHistory({ ttlMs: 1000 })),
];

const keys = make.numbered('k/', 300);

/** The bytes have the length of the JSON that replaces them. */
function overBytes(log: Log): void {
  const bytes = batch(...keys.filter((_, index) => index % 7 === 0).map((key) => putBytes(key, binary(8))));
  const [wide, read] = [put(keys, padded(8)), make.transaction([make.list('k/', 10)])];
  log.sendAll([bytes, wide, read, bytes], { actor: identity('team', 'eve') });
  log.whileFrozen(() => {
    log.sendAll([put(keys.toReversed(), padded(8, 'w')), bytes, read]);
  });
  log.send(attach(schema({ key: 'k/00299' })));
  [undefined, log.check(0), log.check(), undefined].forEach((check) => log.send(wide, { check, key: 'k' }));
  log.send(make.announce(1000));
  log.sendAll([put(keys, padded(9)), wide, batch(put('new'), putBytes('k/00000'))], { check: log.check() });
  log.send(make.removePrefix('k/'));
}

/** The history has room for not even the keys, for a part of the changes, or for all. */
function aroundHistory(lifetime?: Lifetime): (log: Log) => void {
  return (log) => {
    log.send(make.grant(1));
    for (const bytesPerKey of [5, 60, 61, 62, 100, 400]) {
      log.sendAll([make.removePrefix('k/'), make.history(keys.length * bytesPerKey), putBytes('k/00007')]);
      log.sendAll([
        put(keys, json(1), lifetime),
        put(keys, json(2), lifetime),
        batch(putBytes('k/00008'), put('after')),
      ]);
    }

    // A put that exceeds the history also frees a lock.
    log.sendAll([make.history(2000), make.acquire('x', 2), make.acquire('x', 3)]);
    log.send(put([...keys, make.holderKey('x', 2)], json(3), lifetime));
    log.wait(1000);
    log.sendAll([make.expireLeases, make.revoke(1)]);
  };
}
