import { describe, expect, test } from '@jest/globals';
import { encodeText } from '../../../src/shared/lib/bytes.js';
import { requiredPermissions, authLevel } from '../../../src/state-machine/index.js';
import type { Actor, Command, RequiredPermission, Rule } from '../../../src/state-machine/index.js';
import { endedTokenKeptMs } from '../../../src/state-machine/commands/auth-commands.js';
import type { Token } from '../../../src/state-machine/commands/auth-commands.js';
import { Driver as StoreDriver } from './driver.js';

const digest = 'ab'.repeat(32);
const root: Actor = { tokenId: 'root', tokenName: 'root' };
const value = encodeText('1');

const tokenOf = (id: string, rules: readonly Rule[], name = id): Token => ({ id, name, digest, rules, endsMs: null });
const actorOf = ({ id, name }: Token): Actor => ({ tokenId: id, tokenName: name });
const put = (key: string): Command => ({ kind: 'put', entries: [{ key, value }], condition: null });

class Driver extends StoreDriver {
  constructor() {
    super(authLevel);
  }

  /** Asks for tokens from now on, and adds these. */
  guarded(...tokens: readonly Token[]): this {
    this.apply({ kind: 'rights', step: 'root', digest, replaces: false });
    this.apply({ kind: 'rights', step: 'require', required: true }, { actor: root });
    for (const token of tokens) {
      expect(this.apply({ kind: 'rights', step: 'create', token }, { actor: root })).toEqual({ kind: 'noted' });
    }
    return this;
  }
}

const listOf = <T>(items: Iterable<T> | null) => items && [...items];

describe('what a command needs', () => {
  const write = (key: string): RequiredPermission => ({ access: 'write', key });
  const read = (key: string): RequiredPermission => ({ access: 'read', key });
  const admin: RequiredPermission = { access: 'admin' };
  const lockCommand = { kind: 'lock', name: 'l', lease: 7 } as const;
  const acquire = { ...lockCommand, step: 'acquire', ttlMs: 0, value, waits: false, asker: 1 } as const;

  test.each<[string, Command, readonly RequiredPermission[] | null]>([
    [
      'a put',
      { kind: 'put', entries: [{ key: 'a', value }], condition: null, lifetime: { lease: 7 } },
      [write('a'), { lease: 7 }],
    ],
    [
      'a put of several',
      { kind: 'put', entries: ['a', 'b'].map((key) => ({ key, value })), condition: null },
      [write('a'), write('b')],
    ],
    ['a deletion', { kind: 'delete', key: 'a', condition: null }, [write('a')]],
    ['a deletion by prefix', { kind: 'deletePrefix', prefix: 'a' }, [{ access: 'write', prefix: 'a' }]],
    ['a restore', { kind: 'restore', step: 'abort', id: 'r' }, [admin]],
    ['the level', { kind: 'level', level: 1, revisionBump: 0 }, null],
    ['notes about the history', { kind: 'history', bytesMax: 1, sinceRevision: 0, epochMs: 0 }, null],
    ['a new lease', { kind: 'lease', step: 'grant', id: 7, ttlMs: 1000 }, []],
    ['keepalives', { kind: 'lease', step: 'keepAlive', ids: [7] }, []],
    ['the end of a lease', { kind: 'lease', step: 'revoke', id: 7 }, [{ lease: 7 }]],
    ['time that goes by', { kind: 'lease', step: 'expire' }, null],
    ['a lock with a lease', acquire, [{ access: 'write', prefix: 'l/' }, { lease: 7 }]],
    ['a lock with a new lease', { ...acquire, ttlMs: 1000 }, [{ access: 'write', prefix: 'l/' }]],
    [
      'the release of a lock',
      { kind: 'lock', step: 'release', name: 'l', fence: 1 },
      [{ access: 'write', prefix: 'l/' }],
    ],
    ['requests that still wait', { kind: 'lock', step: 'renew', places: [] }, null],
    ['a request that waits no more', { ...lockCommand, step: 'leave', asker: 1 }, null],
    ['the root token', { kind: 'rights', step: 'root', digest, replaces: true }, null],
    ['a new token', { kind: 'rights', step: 'create', token: tokenOf('t', [{ access: 'admin' }]) }, [admin]],
    ['other rules', { kind: 'rights', step: 'change', id: 't', rules: [{ access: 'admin' }] }, [admin]],
    ['the end of a token', { kind: 'rights', step: 'remove', id: 't' }, [admin]],
    ['the switch', { kind: 'rights', step: 'require', required: false }, [admin]],
    ['old tokens', { kind: 'rights', step: 'expire', nowMs: 0 }, null],
    [
      'a transaction, with both branches and inner ones',
      {
        kind: 'transaction',
        if: [
          { key: 'c', field: 'version', is: '=', number: 1 },
          { key: 'l', field: 'fence', is: '=', number: 1 },
        ],
        then: [
          { op: 'put', key: 'p', value, lifetime: { lease: 7 } },
          { op: 'txn', if: [{ key: 'i', field: 'value', is: '=', value }], then: [], else: [{ op: 'get', key: 'g' }] },
        ],
        else: [
          { op: 'delete', key: 'd' },
          { op: 'deletePrefix', prefix: 'dp' },
          { op: 'list', prefix: 'lp', after: null, limit: 1, keysOnly: true },
        ],
      },
      [
        read('c'),
        { access: 'read', prefix: 'l/' },
        write('p'),
        { lease: 7 },
        read('i'),
        read('g'),
        write('d'),
        { access: 'write', prefix: 'dp' },
        { access: 'read', prefix: 'lp' },
      ],
    ],
  ])('%s', (_name, command, needs) => {
    expect(listOf(requiredPermissions({ command }))).toEqual(needs);
  });

  test('a fence adds that its lock may be read', () => {
    const fence = { lock: 'l', fence: 1 };
    expect(listOf(requiredPermissions({ command: put('a'), fence }))).toEqual([
      write('a'),
      { access: 'read', prefix: 'l/' },
    ]);
  });
});

describe('rules', () => {
  const token = tokenOf('t', [
    { access: 'write', prefix: 'a/' },
    { access: 'read', key: 'rates' },
  ]);

  test.each<[RequiredPermission, boolean]>([
    [{ access: 'write', key: 'a/b' }, true],
    [{ access: 'read', key: 'a/' }, true],
    [{ access: 'write', key: 'a' }, false],
    [{ access: 'read', prefix: 'a/b' }, true],
    [{ access: 'write', prefix: 'a/' }, true],
    [{ access: 'read', prefix: 'a' }, false],
    [{ access: 'read', prefix: '' }, false],
    [{ access: 'read', key: 'rates' }, true],
    [{ access: 'write', key: 'rates' }, false],
    [{ access: 'read', prefix: 'rates' }, false],
    [{ access: 'read', key: 'rates/a' }, false],
    [{ access: 'admin' }, false],
    [{ lease: 99 }, true],
  ])('%j: %s', (need, isAllowed) => {
    const { store } = new Driver().guarded(token);
    const refusal = store.peek().auth.refusal(actorOf(token), [{ access: 'read', key: 'rates' }, need]);
    expect(refusal).toEqual(isAllowed ? null : { kind: 'forbidden', need });
  });

  test('admin allows everything, and nobody else without a token anything', () => {
    const { store } = new Driver().guarded();
    expect(store.peek().auth.refusal(root, [{ access: 'admin' }, { access: 'write', prefix: '' }])).toBeNull();
    expect(store.peek().auth.refusal(undefined, [])).toEqual({ kind: 'unauthenticated' });
    expect(store.peek().auth.refusal({ tokenId: 'gone', tokenName: 'root' }, [])).toEqual({ kind: 'unauthenticated' });
  });
});

describe('commands', () => {
  const billing = tokenOf('b1', [{ access: 'write', prefix: 'billing/' }], 'billing');
  const ops = tokenOf('o1', [{ access: 'write', prefix: 'ops/' }], 'ops');

  test('are let in without a token until one is required, but for those about tokens', () => {
    const node = new Driver();
    expect(node.apply(put('a'))).toMatchObject({ kind: 'written' });
    expect(node.apply({ kind: 'rights', step: 'create', token: billing })).toEqual({ kind: 'unauthenticated' });
    expect(node.apply({ kind: 'rights', step: 'root', digest, replaces: false })).toEqual({ kind: 'noted' });
    expect(node.store.peek().auth.tokens.required).toBe(false);
    expect(node.apply(put('a'))).toMatchObject({ kind: 'written' });
    node.apply({ kind: 'rights', step: 'require', required: true }, { actor: root });
    expect(node.apply(put('a'))).toEqual({ kind: 'unauthenticated' });
  });

  test('need a token from the start in a store that was founded with a root token', () => {
    const node = new Driver();
    node.apply({ kind: 'rights', step: 'root', digest, replaces: false });
    expect(node.apply(put('a'))).toEqual({ kind: 'unauthenticated' });
  });

  test('reach the keys of their rules alone, and say which rule would help', () => {
    const node = new Driver().guarded(billing);
    const actor = actorOf(billing);
    expect(node.apply(put('billing/a'), { actor })).toMatchObject({ kind: 'written' });
    const before = node.store.checksum();
    const need = { access: 'write', key: 'other' };
    expect(node.apply(put('other'), { actor })).toEqual({ kind: 'forbidden', need });
    expect(node.store.checksum()).toBe(before);
    expect(node.apply({ kind: 'rights', step: 'remove', id: 'b1' }, { actor })).toMatchObject({ kind: 'forbidden' });
    node.apply({ kind: 'rights', step: 'remove', id: 'b1' }, { actor: root });
    expect(node.apply(put('billing/a'), { actor })).toEqual({ kind: 'unauthenticated' });
  });

  test('find the answers of their own name, and those from before there were tokens', () => {
    const node = new Driver();
    const idempotency = { key: 'k', fingerprint: 'f', retentionMs: 1000 };
    const first = node.apply(put('billing/a'), { idempotency });
    node.guarded(billing, ops);
    expect(node.apply(put('billing/a'), { idempotency, actor: actorOf(billing) })).toEqual(first);
    expect(node.apply(put('billing/a'), { idempotency, actor: actorOf(ops) })).toMatchObject({ kind: 'forbidden' });
    const other = { ...idempotency, fingerprint: 'g' };
    expect(node.apply(put('ops/a'), { idempotency: other, actor: actorOf(ops) })).toMatchObject({ kind: 'written' });
    const reused = { ...idempotency, fingerprint: 'h' };
    expect(node.apply(put('ops/b'), { idempotency: reused, actor: actorOf(ops) })).toEqual({
      kind: 'idempotencyKeyReused',
    });
    expect(node.reloaded().checksum()).toBe(node.store.checksum());
  });

  test('use the leases of their own name, and those from before there were tokens', () => {
    const node = new Driver();
    node.apply({ kind: 'lease', step: 'grant', id: 1, ttlMs: 5000 });
    node.guarded(billing, ops);
    const [own, foreign] = [{ actor: actorOf(billing) }, { actor: actorOf(ops) }];
    node.apply({ kind: 'lease', step: 'grant', id: 2, ttlMs: 5000 }, own);
    const keepAlive = { kind: 'lease', step: 'keepAlive', ids: [1, 2] } as const;
    expect(node.apply(keepAlive, own)).toEqual({ kind: 'keptAlive', ttlsMs: [5000, 5000] });
    expect(node.apply(keepAlive, foreign)).toEqual({ kind: 'keptAlive', ttlsMs: [null, null] });
    expect(node.apply(keepAlive, { actor: root })).toEqual({ kind: 'keptAlive', ttlsMs: [5000, 5000] });
    const need = { lease: 2 };
    expect(node.apply({ kind: 'lease', step: 'revoke', id: 2 }, foreign)).toEqual({ kind: 'forbidden', need });
    const bound = { kind: 'put', entries: [{ key: 'ops/a', value }], condition: null, lifetime: { lease: 2 } } as const;
    expect(node.apply(bound, foreign)).toEqual({ kind: 'forbidden', need });
    expect(node.apply({ kind: 'lease', step: 'revoke', id: 2 }, own)).toMatchObject({ kind: 'deleted' });
  });

  test('end a lease only with the right to delete its keys', () => {
    const reader = tokenOf('b3', [{ access: 'read', prefix: 'billing/' }], 'billing');
    const node = new Driver().guarded(billing, reader);
    node.apply({ kind: 'lease', step: 'grant', id: 2, ttlMs: 5000 }, { actor: actorOf(billing) });
    const entries = [{ key: 'billing/a', value }];
    node.apply({ kind: 'put', entries, condition: null, lifetime: { lease: 2 } }, { actor: actorOf(billing) });
    const need = { access: 'write', key: 'billing/a' };
    const revoke = { kind: 'lease', step: 'revoke', id: 2 } as const;
    expect(node.apply(revoke, { actor: actorOf(reader) })).toEqual({ kind: 'forbidden', need });
    expect(node.apply(revoke, { actor: actorOf(billing) })).toMatchObject({ kind: 'deleted', deleted: 1 });
  });

  test('give a lock to the name that waited for it', () => {
    const node = new Driver().guarded(billing, tokenOf('b2', billing.rules, 'other'));
    const step = { kind: 'lock', step: 'acquire', name: 'billing/l', ttlMs: 5000, value, waits: true } as const;
    node.apply({ ...step, lease: 1, asker: 1 }, { actor: actorOf(billing) });
    node.apply({ ...step, lease: 2, asker: 2 }, { actor: { tokenId: 'b2', tokenName: 'other' } });
    expect(node.reloaded().checksum()).toBe(node.store.checksum());
    const fence = node.store.read().locks.holder('billing/l')?.fence ?? 0;
    node.apply({ kind: 'lock', step: 'release', name: 'billing/l', fence }, { actor: actorOf(billing) });
    const holder = node.store.read().locks.holder('billing/l');
    expect(node.store.read().leases.find(holder?.lease ?? 0)).toMatchObject({ id: 2, owner: 'other' });
    const { changes } = node.store
      .read()
      .keyspace.historyReader.changes(holder?.key ?? '', { limit: 9, before: null, bytesMax: 1000 });
    expect(changes.map(({ tokenName }) => tokenName)).toEqual(['other']);
  });
});

describe('tokens', () => {
  const token = tokenOf('t', [{ access: 'read', prefix: '' }]);

  test('are in snapshots, and not in what a restore replaces', () => {
    const node = new Driver().guarded(token, { ...token, id: 'a', endsMs: 5 });
    const store = node.reloaded();
    expect([store.checksum(), store.peek().auth.tokens.required]).toEqual([node.store.checksum(), true]);
    expect([...store.peek().auth.tokens.all()].map(({ id, endsMs }) => [id, endsMs])).toEqual([
      ['a', 5],
      ['root', null],
      ['t', null],
    ]);
    const restore = { kind: 'restore', id: 'r' } as const;
    node.apply({ ...restore, step: 'begin', backupRevision: 0, bump: 9 }, { actor: root });
    node.apply({ ...restore, step: 'commit', chunkCount: 0, keyCount: 0 }, { actor: root });
    expect(node.store.peek().auth.tokens.size).toBe(3);
  });

  test('go a day after their end', () => {
    const node = new Driver().guarded({ ...token, endsMs: 1000 });
    node.apply({ kind: 'rights', step: 'expire', nowMs: 999 + endedTokenKeptMs });
    expect(node.store.peek().auth.tokens.find('t')).toBeDefined();
    node.apply({ kind: 'rights', step: 'expire', nowMs: 1000 + endedTokenKeptMs });
    expect(node.store.peek().auth.tokens.find('t')).toBeUndefined();
  });

  test.each<[string, Command]>([
    ['unknown', { kind: 'rights', step: 'remove', id: 'gone' }],
    ['unknown', { kind: 'rights', step: 'change', id: 'gone', rules: token.rules }],
    ['taken', { kind: 'rights', step: 'create', token }],
    ['root', { kind: 'rights', step: 'remove', id: 'root' }],
    ['root', { kind: 'rights', step: 'change', id: 'root', rules: token.rules }],
  ])('refuse a change: %s', (reason, command) => {
    const node = new Driver().guarded(token);
    expect(node.apply(command, { actor: root })).toEqual({ kind: 'rightsRefused', reason });
  });

  test('the root token stays as it is until a file replaces it', () => {
    const node = new Driver().guarded();
    const step = { kind: 'rights', step: 'root', digest: 'cd'.repeat(32) } as const;
    node.apply({ ...step, replaces: false });
    expect(node.store.peek().auth.tokens.find('root')?.digest).toBe(digest);
    node.apply({ ...step, replaces: true });
    expect(node.store.peek().auth.tokens.find('root')?.digest).toBe(step.digest);
  });
});
