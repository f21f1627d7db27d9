import * as make from '../builders.js';
import { acquire, actor, json, put, root } from '../builders.js';
import { atLevels } from '../directed-logs.js';
import type { Log, LogDefinition } from '../log.js';
import { changeRules, keepAlive, mayWrite } from './builders.js';
import { leaseWithForeignKey } from './renewal-logs.js';

/** The upgrade from level 7, and the results that level 8 changes. */
export const level8UpgradeLogs: readonly LogDefinition[] = [
  ...atLevels([7], 'a raise to level 8 with leases that were granted', earlierLeases, 4),
  ...atLevels([7], 'a raise to level 8 with requests that began', earlierRequests, 4),
  ...atLevels([7], 'a raise to level 8 with a table of results that filled up', fullTable, 4),
];

const ann = actor('ann');

/** They have no recorded rules, so their first renewal at level 8 checks their keys. */
function earlierLeases(log: Log): void {
  leaseWithForeignKey(log);
  log.sendAll([make.grant(2), put('a/2', json(1), { lease: 2 }), acquire('a/x', 3)], { actor: ann });
  for (const level of [7, 8]) {
    log.wait(1000);
    log.send(make.level(level));
    log.sendAll([keepAlive(1, 2, 3), acquire('a/y', 1, { ttlMs: 0 })], { actor: ann });
  }
  log.wait(59_000);
  log.send(make.expireLeases);
}

/** Only the retries have an expiry, because nodes drop it below level 8. */
function earlierRequests(log: Log): void {
  const commands = [put('a'), make.grant(1), acquire('x', 2), acquire('x', 3)];
  commands.forEach((command, position) => log.send(command, { key: `k${position}`, retentionMs: 1000 }));
  log.send(make.level(8));
  const expiresMs = log.timeMs + 1500;
  for (const ms of [500, 999, 600_000]) {
    log.wait(ms);
    commands.forEach((command, position) => log.send(command, { key: `k${position}`, retentionMs: 1000, expiresMs }));
  }
}

/** Level 8 admits a change of rules and the beginning of a restore without room for a result, but nothing else. */
function fullTable(log: Log): void {
  const commands = [
    changeRules(ann, mayWrite('b/')),
    make.beginRestore('r'),
    make.createToken(actor('bob'), mayWrite('')),
    put('a'),
  ];
  log.sendAll([put('full', make.padded(1000)), make.setRoot()]);
  log.sendAll([make.createToken(ann, mayWrite('a/')), make.announce(1000, 0)], { actor: root });
  for (const level of [7, 8]) {
    log.send(make.level(level));
    commands.forEach((command, position) => {
      log.sendAll([command, command], { actor: root, key: `k${position}` });
    });
  }
}
