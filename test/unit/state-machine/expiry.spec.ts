import { expect, test } from '@jest/globals';
import { decodeCommand, encodeCommand, expiryLevel } from '../../../src/state-machine/index.js';
import type { Command } from '../../../src/state-machine/index.js';
import * as make from '../../support/digests/builders.js';
import { Driver } from './driver.js';

const idempotency = { key: 'k', fingerprint: 'f', retentionMs: 45_000 };
const put = make.put('a');
const written = { kind: 'written', revision: 1 };
const rejected = { kind: 'expiryRejected' };

function attempts(...times: (readonly [timeMs: number, expiresMs: number])[]) {
  const driver = new Driver(expiryLevel);
  return times.map(([timeMs, expiresMs]) => {
    driver.timeMs = timeMs;
    driver.store = driver.reloaded();
    return driver.apply(put, { idempotency, expiresMs });
  });
}

test.each([idempotency, null])('a command is executed only before its expiry, with the key %j', (key) => {
  const driver = new Driver(expiryLevel);
  driver.timeMs = 1000;
  const results = [0, 1000, 1001].map((expiresMs) => driver.apply(put, { idempotency: key, expiresMs }));
  expect(results).toEqual([rejected, rejected, written]);
});

test('an expired attempt gets the first result while that is remembered, and is rejected afterwards', () => {
  expect(attempts([0, 16_000], [44_999, 16_000], [45_000, 16_000])).toEqual([written, written, rejected]);
});

test('an expiry beyond the retention is rejected', () => {
  expect(attempts([0, 45_001], [1, 45_001], [45_001, 45_001])).toEqual([rejected, written, rejected]);
});

test('a record outlasts the attempts of a later call with the same key', () => {
  expect(attempts([0, 16_000], [44_000, 60_000], [59_999, 60_000])).toEqual([written, written, written]);
});

test('a restore begins, and a permission is withdrawn, although there is no room for results', () => {
  const driver = new Driver(expiryLevel);
  const head = { actor: make.root, expiresMs: 1 };
  for (const command of [
    make.setRoot(),
    make.createToken(make.actor('ann'), [{ access: 'admin' }]),
    make.announce(1, 1),
  ]) {
    driver.apply(command, head);
  }
  const narrow: Command = { kind: 'rights', step: 'change', id: 'ann', rules: [{ access: 'read', prefix: '' }] };
  const kinds = [put, make.beginRestore('r'), narrow].map((each) => driver.apply(each, { ...head, idempotency }).kind);
  expect(kinds).toEqual(['quotaExceeded', 'staged', 'written']);
});

test('an expiry is encoded beside an actor, a schema check and a fence', () => {
  const { digest } = new Driver(expiryLevel).store.peek().schemas.table;
  const head = { actor: make.root, check: { digest, invalid: [] }, fence: { lock: 'l', fence: 1 }, expiresMs: 2 ** 50 };
  const envelope = { ...head, idempotency, command: make.remove('a') };
  expect(decodeCommand(encodeCommand(envelope))).toEqual(envelope);
});

test('a release that expires stays urgent', () => {
  const data = encodeCommand({ idempotency, command: make.release('l', 1), expiresMs: 1 });
  expect(new Driver(expiryLevel).store.isUrgent(data)).toBe(true);
});
