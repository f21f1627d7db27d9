import type { Command } from '../../../../src/state-machine/index.js';
import * as make from '../builders.js';
import { acquire, actor, json, put, root } from '../builders.js';
import { atLevels } from '../directed-logs.js';
import { batch } from '../level-6/builders.js';
import { changeRules, keepAlive, mayWrite } from '../level-8/builders.js';
import { leaseWithForeignKey } from '../level-8/renewal-logs.js';
import type { Log, LogDefinition } from '../log.js';
import { increment, incrementOperation } from './builders.js';

/** The renewals that level 8 accepts without permission, and level 9 refuses. */
export const strictRenewalLogs: readonly LogDefinition[] = [
  ...atLevels([8, 9], 'renewals by a retried lock request without permission', retriedLock, 4),
  ...atLevels([8, 9], 'renewals after former rules return', (log) => {
    formerRules(log, [
      (lease) => put('b/put', json(1), { lease }),
      (lease) => batch(put('b/batch', json(1), { lease })),
      (lease) => make.transaction([{ op: 'put', key: 'b/txn', value: json(1), lifetime: { lease } }]),
      (lease) => acquire('b/free', lease, { ttlMs: 0 }),
      (lease) => acquire('b/free', lease, { ttlMs: 0 }),
      (lease) => make.revoke(lease - 2),
      (lease) => put('a/permitted', json(1), { lease }),
    ]);
  }),
  ...atLevels([9], 'renewals of counters after former rules return', (log) => {
    formerRules(log, [
      (lease) => increment('b/command', { lifetime: { lease } }),
      (lease) => batch(increment('b/batch', { lifetime: { lease } })),
      (lease) => make.transaction([incrementOperation('b/txn', { lifetime: { lease } })]),
    ]);
  }),
];

const ann = actor('ann');

function retriedLock(log: Log): void {
  leaseWithForeignKey(log);
  log.send(acquire('a/x', 2), { actor: ann, key: 'k' });
  log.send(put('foreign2', json(1), { lease: 2 }), { actor: root });
  [mayWrite('a/'), mayWrite(''), mayWrite('a/', 'b/')].forEach((rules, asker) => {
    log.wait(1000);
    log.send(changeRules(ann, rules), { actor: root });
    log.send(acquire('a/x', 10 + asker, { asker }), { actor: ann, key: 'k' });
  });
  log.wait(59_000);
  log.send(make.expireLeases);
}

/** Ann uses each lease under wider rules than it has recorded. Of two requests for one lock, the second waits until the first one's lease ends. */
function formerRules(log: Log, uses: readonly ((lease: number) => Command)[]): void {
  const leases = uses.map((_use, position) => 2 + position);
  leaseWithForeignKey(log);
  leases.forEach((lease) => log.send(make.grant(lease), { actor: ann }));
  log.send(changeRules(ann, mayWrite('a/', 'b/')), { actor: root });
  uses.forEach((use, position) => log.send(use(2 + position), { actor: ann }));
  log.send(changeRules(ann, mayWrite('a/')), { actor: root });
  log.wait(1000);
  log.send(keepAlive(1, ...leases), { actor: ann });
  log.wait(59_000);
  log.send(make.expireLeases);
}
