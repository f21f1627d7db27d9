import { afterEach, expect, jest, test } from '@jest/globals';
import { encodeText } from '../../../src/shared/lib/bytes.js';
import { RuleIndex } from '../../../src/state-machine/auth/rule-index.js';
import { checkedRenewalLevel, strictRenewalLevel } from '../../../src/state-machine/commands/levels.js';
import type { Command } from '../../../src/state-machine/index.js';
import { Driver } from './driver.js';

const [digest, value, ttlMs, lease] = ['ab'.repeat(32), encodeText('1'), 10_000, 7];
const root = { actor: { tokenId: 'root', tokenName: 'root' } };
const app = { actor: { tokenId: 'app', tokenName: 'app' } };
const rulesOf = (prefixes: string[]) => prefixes.map((prefix) => ({ access: 'write', prefix }) as const);
const attach = (...keys: string[]): Command => ({
  kind: 'put',
  entries: keys.map((key) => ({ key, value })),
  condition: null,
  lifetime: { lease },
});
const acquire = {
  kind: 'lock',
  step: 'acquire',
  name: 'a/lock',
  lease,
  ttlMs: 0,
  value,
  waits: false,
  asker: 1,
} as const;

/** The token `app` may write `a/` and `b/`. */
class Store extends Driver {
  constructor(level = checkedRenewalLevel) {
    super(level);
    this.apply({ kind: 'rights', step: 'root', digest, replaces: false });
    const token = { id: 'app', name: 'app', digest, rules: rulesOf(['a/', 'b/']), endsMs: null };
    this.apply({ kind: 'rights', step: 'create', token }, root);
  }

  withLease(...keys: string[]): this {
    this.apply({ kind: 'lease', step: 'grant', id: lease, ttlMs }, app);
    expect(this.apply(attach(...keys), app)).toMatchObject({ kind: 'written' });
    return this;
  }

  allow(...prefixes: string[]): this {
    this.apply({ kind: 'rights', step: 'change', id: 'app', rules: rulesOf(prefixes) }, root);
    return this;
  }

  renews(): boolean {
    const result = this.apply({ kind: 'lease', step: 'keepAlive', ids: [lease] }, app);
    return result.kind === 'keptAlive' && result.ttlsMs[0] === ttlMs;
  }
}

afterEach(() => {
  jest.restoreAllMocks();
});

test('a lease is renewed only while its owner may write all of its keys', () => {
  const store = new Store().withLease('a/1', 'b/1');
  expect([store.renews(), store.allow('a/').renews(), store.renews()]).toEqual([true, false, false]);
  expect(store.allow('a/', 'b/1').renews()).toBe(true);
});

test('a lock expires after its holder has lost the permission for it', () => {
  const store = new Store();
  store.apply({ ...acquire, ttlMs }, app);
  store.timeMs = ttlMs - 1;
  expect(store.allow('b/').renews()).toBe(false);
  store.timeMs = ttlMs;
  expect(store.apply({ ...acquire, lease: 8, ttlMs }, root)).toMatchObject({ kind: 'locked' });
});

test('acquiring a permitted lock does not prolong forbidden keys of the same lease', () => {
  const store = new Store().withLease('b/1').allow('a/');
  expect(store.apply(acquire, app)).toEqual({ kind: 'forbidden', need: { access: 'write', key: 'b/1' } });
});

test('at level 8, the retry of a lock request does not clear its lease for later renewals', () => {
  const store = new Store();
  const request = { ...app, idempotency: { key: 'k', fingerprint: 'f', retentionMs: ttlMs } };
  store.apply({ ...acquire, ttlMs }, request);
  store.apply(attach('b/1'), app);
  expect(store.allow('a/').apply({ ...acquire, lease: 8, ttlMs }, request)).toMatchObject({ kind: 'locked', lease });
  expect(store.renews()).toBe(false);
});

test('the retry of a lock request prolongs its lease only with permission for all of its keys', () => {
  const store = new Store(strictRenewalLevel);
  const request = { ...app, idempotency: { key: 'k', fingerprint: 'f', retentionMs: 10 * ttlMs } };
  const retry = () => store.apply({ ...acquire, lease: 8, ttlMs }, request);
  store.apply({ ...acquire, ttlMs }, request);
  store.apply(attach('b/1'), app);
  store.timeMs = 1000;
  expect(retry()).toMatchObject({ kind: 'locked', lease });
  store.allow('a/').timeMs = 2000;
  expect(retry()).toEqual({ kind: 'forbidden', need: { access: 'write', key: 'b/1' } });
  expect(store.store.read().leases.find(lease)?.endsMs).toBe(1000 + ttlMs);
});

const increment = { key: 'c/1', by: 1, min: 0, max: 1, lifetime: { lease } };

test.each<Command>([
  attach('c/1'),
  { kind: 'increment', ...increment },
  { kind: 'transaction', if: [], then: [{ op: 'increment', ...increment }], else: [] },
])('a key that a $kind attaches under passing rules is checked when the former ones return', (command) => {
  const renews = (level: number) => {
    const store = new Store(level).withLease('a/1').allow('c/');
    expect(store.apply(command, app)).toHaveProperty('revision');
    return store.allow('a/', 'b/').renews();
  };
  expect([renews(checkedRenewalLevel), renews(strictRenewalLevel)]).toEqual([true, false]);
});

test('so is a lock that is granted after a wait', () => {
  const store = new Store(strictRenewalLevel).withLease('a/1').allow('a/', 'c/');
  const held = store.apply({ ...acquire, name: 'c/lock', lease: 8, ttlMs }, root);
  store.apply({ ...acquire, name: 'c/lock', waits: true }, app);
  store.apply({ kind: 'lock', step: 'release', name: 'c/lock', fence: 'fence' in held ? held.fence : 0 }, root);
  expect(store.store.read().locks.holder('c/lock')).toMatchObject({ lease });
  expect(store.allow('a/', 'b/').renews()).toBe(false);
});

test.each([checkedRenewalLevel, strictRenewalLevel])(
  'at level %i, a key that an admin copies with its lease does not end the lease, also after a snapshot',
  (level) => {
    const store = new Store(level).withLease('a/1');
    store.apply(attach('copies/a/1'), root);
    store.store = store.reloaded();
    expect(store.renews()).toBe(true);
  },
);

test('keys that were written while tokens were optional count once they are required', () => {
  const store = new Store();
  store.apply({ kind: 'rights', step: 'require', required: false }, root);
  expect(store.withLease('c/1').renews()).toBe(true);
  store.apply({ kind: 'rights', step: 'require', required: true }, root);
  expect(store.renews()).toBe(false);
});

test('only the first renewal after a change of rules looks at the keys', () => {
  const store = new Store().withLease(...Array.from({ length: 100 }, (_, index) => `a/${index}`)).allow('a/');
  const allows = jest.spyOn(RuleIndex.prototype, 'allows');
  const checks = () => {
    allows.mockClear();
    expect(store.renews()).toBe(true);
    return allows.mock.calls.filter(([need]) => 'key' in need).length;
  };
  expect([checks(), checks()]).toEqual([100, 0]);
});

test('a cluster with older members renews as they do, until its level rises', () => {
  const store = new Store(checkedRenewalLevel - 1).withLease('a/1').allow('b/');
  expect(store.renews()).toBe(true);
  store.apply({ kind: 'level', level: checkedRenewalLevel, revisionBump: 0 });
  expect(store.renews()).toBe(false);
});
