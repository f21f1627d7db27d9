import * as make from '../builders.js';
import { actor, json, padded, put, root } from '../builders.js';
import { atLevels } from '../directed-logs.js';
import { sendValid, track } from '../level-7/builders.js';
import { mayWrite } from '../level-8/builders.js';
import type { Log, LogDefinition } from '../log.js';
import { erase, get, increment, sendKeyed } from './builders.js';

/** Erases, with each place that can hold an earlier value. */
export const eraseLogs: readonly LogDefinition[] = [
  ...atLevels([9], 'erases from the history', fromHistory, 2),
  ...atLevels([9], 'erases from lasting versions', fromVersions, 2),
  ...atLevels([9], 'erases from remembered results', fromResults, 4),
  ...atLevels([9], 'erases during a restore, at the quota and without permission', obstacles, 4),
  ...atLevels([8], 'a raise to level 9 with earlier values', afterRaise, 2),
];

const leak = json('leak');

function fromHistory(log: Log): void {
  log.sendAll([make.history(20_000), put('other'), put('other'), erase('unknown')]);
  for (const end of [put('k'), make.remove('k'), make.removePrefix('k'), put(['a', 'k', 'z']), make.expireLeases]) {
    log.send(put('k', leak, { ttlMs: 1000 }));
    log.wait(1000);
    log.sendAll([end, put('other'), erase('k')]);
  }
  log.sendAll([put('k', leak), put('k')]);
  log.whileFrozen(() => log.send(erase('k')));
}

function fromVersions(log: Log): void {
  const flood = [put('flood', padded(20_000)), make.remove('flood')];
  log.sendAll([make.history(20_000), track('k'), track('other')]);
  for (const ends of [[put('k')], [put('k'), ...flood], [make.remove('k'), ...flood]]) {
    sendValid(log, [put(['k', 'other'], leak), put('other'), ...ends, erase('k')]);
  }
}

/** Only the transactions that have read the key lose their results. The retry of an erase does nothing. */
function fromResults(log: Log): void {
  const key = 'k"\u00fc';
  const nested = { op: 'txn', if: [], then: [get(key)], else: [] } as const;
  const reads = [get(key), make.list('k'), make.list('k', 10, true), nested, get(`${key}2`)];
  const commands = [...reads.map((read) => make.transaction([read])), increment(key), put(key), erase(key)];
  log.sendAll([make.history(20_000), put([key, `${key}2`], json(41))]);
  sendKeyed(log, commands);
  log.send(put(key));
  sendKeyed(log, commands);
}

function obstacles(log: Log): void {
  const ann = actor('ann');
  log.sendAll([make.history(20_000), put('k', leak), put('k'), make.beginRestore('r'), make.chunk('r', 0, ['k'])]);
  log.send(erase('k'), { key: 'once' });
  log.send(make.commit('r', 1, 1));
  log.send(erase('k'), { key: 'once' });

  log.sendAll([put('k', padded(1000)), make.announce(1000, 1000)]);
  make.range(8).forEach((number) => log.send(erase('k'), { key: `full${number}` }));

  log.sendAll([make.announce(100_000), make.setRoot()]);
  log.sendAll([make.createToken(ann, mayWrite('')), make.requireTokens(true)], { actor: root });
  [undefined, ann, root].forEach((each) => log.send(erase('k'), { actor: each }));
}

function afterRaise(log: Log): void {
  log.sendAll([make.history(20_000), track('k')]);
  sendValid(log, [put('k', leak), put('n', json(41))]);
  sendKeyed(log, [make.transaction([get('k')])]);
  sendValid(log, [put('k'), make.level(9), increment('n'), erase('k')]);
  sendKeyed(log, [make.transaction([get('k')])]);
}
