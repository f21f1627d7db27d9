import { expect, it } from '@jest/globals';
import { hasCode } from 'raftdb-client';
import { clientTargets, expectFields, ProgramNode } from '../../../support/released/program-node.js';

const node = new ProgramNode({ requiresTokens: true });

it('the API supports transactions, history, watches, locks and tokens', async () => {
  expectFields(await node.request('GET', '/key/a', undefined, null), { status: 401 });
  const first = await node.request<{ revision: number }>('PUT', '/key/r/a', 1);
  expectFields(
    await node.request('POST', '/txn', { if: [{ key: 'r/a', value: 1 }], then: [{ op: 'put', key: 'r/a', value: 2 }] }),
    { succeeded: true, revision: first.revision + 1 },
  );
  expectFields(await node.request('GET', `/key/r/a?revision=${first.revision}`), { 'r/a': 1 });
  const { changes } = await node.request<{ changes: unknown[] }>('GET', '/key/r/a?history=true');
  expectFields(changes[0], { value: 2, revision: first.revision + 1 });
  const { events } = await node.request<{ events: { changes: unknown[] }[] }>(
    'GET',
    `/watch?prefix=r/&since=${first.revision}&wait=5s`,
  );
  expectFields(events[0]?.changes[0], { key: 'r/a', value: 2 });
  const lock = await node.request<{ lease: string; fence: number }>('POST', '/lock/locks/r', {
    ttl: '1m',
    value: 'me',
  });
  expectFields(lock, { name: 'locks/r', ttlMs: 60_000 });
  expectFields(await node.request('POST', '/lock/locks/r', { ttl: '1m' }), { status: 409, code: 'LOCKED' });
  expectFields(await node.request('POST', `/lease/${lock.lease}/keepalive`), { status: 200 });
  expectFields(await node.request('DELETE', `/lock/locks/r?fence=${lock.fence}`), { status: 200 });
  expectFields(await node.request('PUT', `/key/r/b?lock=locks/r&fence=${lock.fence}`, 1), {
    status: 412,
    code: 'LOCK_LOST',
  });
  expectFields(await node.request('POST', `/lease/${lock.lease}/keepalive`), { status: 404, code: 'LEASE_NOT_FOUND' });
  const { token } = await node.request<{ token: string }>('POST', '/token', {
    name: 'reader',
    rules: [{ prefix: 'r/', access: 'read' }],
  });
  expectFields(await node.request('GET', '/key/r/a', undefined, token), { 'r/a': 2 });
  expectFields(await node.request('PUT', '/key/r/a', 3, token), { status: 403 });
});

it.each(clientTargets)('the client supports keys, watches, caches, locks and leases on %s', (target) =>
  node.withClient(target, async (store) => {
    const { revision } = await store.put('c/a', { n: 1 });
    expectFields(await store.getItem('c/a'), { value: { n: 1 }, modRevision: revision });
    const failure = await store.put('c/a', 2, { ifMissing: true }).catch((error: unknown) => error);
    expect(hasCode(failure, 'CONDITION_FAILED')).toBe(true);
    await store.putMany({ 'c/b': 2, 'c/c': 3 });
    const keys = [];
    for await (const item of store.list('c/')) {
      keys.push(item.key);
    }
    expect(keys).toEqual(['c/a', 'c/b', 'c/c']);
    for await (const event of store.watch({ prefixes: 'c/', initial: true })) {
      expect(event.type).toBe('present');
      expect(event).toHaveProperty('items.length', 3);
      break;
    }
    expect((await store.cached('c/')).get('c/b')).toBe(2);
    await store.lock('locks/c', { ttl: '1m' }, async (held) => {
      expect((await store.holder('locks/c'))?.fence).toBe(held.fence);
      await held.delete('c/c');
    });
    const lease = await store.lease('1m');
    await store.put('c/d', 4, { lease: lease.id });
    await lease.revoke();
    expect(await store.count('c/')).toBe(2);
  }),
);

it('raftctl reads, writes, lists and locks', async () => {
  expectFields(await node.raftctl('put', 't/a', 'blue'), { code: 0 });
  expect((await node.raftctl('get', 't/a')).out.trimEnd()).toBe('blue');
  expectFields(await node.raftctl('get', 't/none'), { code: 3 });
  expectFields(await node.raftctl('ls', 't/'), { out: 't/a\n' });
  expectFields(await node.raftctl('lock', 'locks/t', '--', 'sh', '-c', 'test -n "$RAFTDB_FENCE" && exit 9'), {
    code: 9,
  });
});
