import * as make from '../builders.js';
import { acquire, actor, json, put, root } from '../builders.js';
import { atLevels } from '../directed-logs.js';
import { batch, putBytes } from '../level-6/builders.js';
import { keep, track } from '../level-7/builders.js';
import type { Log, LogDefinition } from '../log.js';
import { changeRules, mayWrite } from './builders.js';

/** Commands that expire (ADR 36). */
export const expiryLogs: readonly LogDefinition[] = [
  ...atLevels([8], 'the bounds of an expiry', bounds),
  ...atLevels([8], 'each kind of request with an expiry', eachKind),
  ...atLevels([8], 'late retries', lateRetries),
  ...atLevels([8], 'retries that extend their record', extendedRecords),
  ...atLevels([8], 'an expiry together with other refusals', otherRefusals),
  ...atLevels([8], 'lock waits and restores that outlast their expiry', longRequests),
  ...atLevels([8], 'truncated commands with an expiry', truncated, 40),
];

const ann = actor('ann');

/** The retention limits only a request with an idempotency key. The time of the state decides, which never goes back. */
function bounds(log: Log): void {
  const { timeMs } = log;
  const expiries = [0, ...[-1, 0, 1, 1000, 1001].map((ms) => timeMs + ms), Number.MAX_SAFE_INTEGER];
  for (const ms of [0, -500]) {
    log.wait(ms);
    for (const expiresMs of expiries) {
      log.send(put('a'), { expiresMs });
      log.send(put('a'), { expiresMs, key: `k${ms}/${expiresMs}`, retentionMs: 1000 });
    }
  }
}

/** A rejection is not remembered, so the second attempt is executed. The third finds its record. */
function eachKind(log: Log): void {
  log.sendAll([acquire('held', 9), make.setRoot()]);
  const commands = [
    ...[put('a'), put(make.numbered('wide/', 3000)), putBytes('b'), put('c', json(1), { ttlMs: 1000 }), keep('c')],
    ...[batch(put('d'), make.remove('a')), make.transaction([{ op: 'put', key: 'e', value: json(1) }])],
    ...[make.remove('b'), make.removePrefix('wide/'), track('f')],
    ...[make.grant(1), acquire('x', 2), make.revoke(1), make.release('held', log.revision)],
    ...[make.createToken(ann, mayWrite('')), changeRules(ann, mayWrite('a')), make.requireTokens(true)],
  ];
  commands.forEach((command, position) => {
    [0, 1, 0].forEach((ms) => log.send(command, { actor: root, key: `k${position}`, expiresMs: log.timeMs + ms }));
  });
}

/** An attempt either finds its record or has expired, so none undoes the later write. */
function lateRetries(log: Log): void {
  const { timeMs } = log;
  for (const ms of [0, 499, 1, 499, 1, 600_000]) {
    log.wait(ms);
    for (const validMs of [500, 1000]) {
      const options = { key: `k${validMs}`, retentionMs: 1000, expiresMs: timeMs + validMs };
      log.send(put('a'), options);
      log.send(put('b'), { ...options, fingerprint: 'other' });
    }
    log.send(put('a', json('later')));
  }
}

/** A retry with a later expiry extends the record that it finds, unless that expiry is beyond its retention. */
function extendedRecords(log: Log): void {
  const { timeMs } = log;
  const retries = [
    { key: 'equal', expiresMs: timeMs + 1000 },
    { key: 'later', expiresMs: timeMs + 1001 },
    { key: 'beyond', expiresMs: timeMs + 1501 },
    { key: 'reused', expiresMs: timeMs + 1500, fingerprint: 'other' },
    { key: 'anonymous', expiresMs: timeMs + 1500, actor: ann },
  ];
  retries.forEach(({ key }) => log.send(put(key), { key, retentionMs: 1000 }));
  for (const ms of [500, 500, 500, 5000, 30_000, 600_000]) {
    log.wait(ms);
    retries.forEach((retry) => log.send(put(retry.key), { ...retry, retentionMs: 1000 }));
  }
}

/** Permissions are checked before the expiry; fences, schemas and the quota after it. */
function otherRefusals(log: Log): void {
  log.sendAll([put('full', make.padded(1000)), track('a'), acquire('x', 1), make.setRoot()]);
  const valid = { actor: root, check: log.check(), fence: { lock: 'x', fence: log.revision } };
  log.send(make.createToken(ann, [{ access: 'read', prefix: '' }]), { actor: root });
  const variants = [{}, { actor: ann }, { check: log.check(0) }, { fence: { lock: 'y', fence: 1 } }];
  [make.requireTokens(true), make.announce(1000, 0)].forEach((change, round) => {
    log.send(change, { actor: root });
    for (const expiresMs of [0, 30_001, 1].map((ms) => log.timeMs + ms)) {
      variants.forEach((variant, position) => {
        log.send(put('a'), { ...valid, ...variant, key: `k${round}/${position}`, expiresMs });
      });
      log.send(batch(put('b')), { actor: ann, key: 'batch', expiresMs });
    }
  });
}

function longRequests(log: Log): void {
  const expiresMs = log.timeMs + 100;
  log.send(acquire('x', 1));
  log.send(acquire('x', 2), { key: 'wait', expiresMs });
  log.send(make.beginRestore('first'), { key: 'restore', expiresMs });
  log.wait(100);
  log.send(acquire('x', 3, { asker: 2 }), { key: 'wait', expiresMs });
  log.send(make.revoke(1));
  log.send(acquire('x', 4, { asker: 3 }), { key: 'wait', expiresMs });
  log.send(make.beginRestore('late'), { key: 'restore', expiresMs });
  log.send(make.chunk('first', 0, ['a']));
  log.send(make.commit('first', 1, 1), { key: 'restore' });
  for (const ms of [0, 30_000]) {
    log.wait(ms);
    log.send(make.beginRestore('late'), { key: 'restore', expiresMs });
  }
}

function truncated(log: Log): void {
  const bytes = log.encode(put('a'), { expiresMs: log.timeMs + 1, check: log.check(), fence: { lock: 'x', fence: 1 } });
  make.range(bytes.length + 1).forEach((length) => log.sendBytes(bytes.subarray(0, length)));
}
