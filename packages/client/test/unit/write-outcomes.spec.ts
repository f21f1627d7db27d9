import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { exactJson, RaftdbError, rawJson } from '../../src/index.js';
import type { RaftdbClient } from '../../src/index.js';
import { outcomeAfter, problem, scriptedClient, silence, useVirtualTime } from '../support/scripted-client.js';

const grant = { name: 'l', fence: 1, lease: '1', ttlMs: 3000, waitedMs: 0 };
const unknown = { code: 'OUTCOME_UNKNOWN', mayHaveHappened: true };
const gatewayTimeout = (): Response => new Response('Gateway Timeout', { status: 504 });

beforeEach(useVirtualTime);

afterEach(() => {
  jest.useRealTimers();
});

it('says that a write may have happened if its lock runs out meanwhile', async () => {
  const { client } = scriptedClient((request, number) => (number === 1 ? Response.json(grant) : silence(request)));
  let errors: unknown[] = [];
  const locked = client.lock('l', async (held) => {
    const writes = [
      held.put('a', 1),
      client.put('b', 1, { signal: held.signal }),
      client.get('c', { signal: held.signal }),
    ];
    errors = await Promise.all(writes.map((write) => write.catch((error: unknown) => error)));
    errors.push(await held.put('late', 1).catch((error: unknown) => error));
  });
  await outcomeAfter(10_000, locked);
  expect(errors).toMatchObject(
    [true, true, false, false].map((mayHaveHappened) => ({ code: 'LOCK_LOST', mayHaveHappened })),
  );
});

it('rejects with the reason of a signal that aborts between two attempts, and keeps the outcome unknown', async () => {
  const stop = new AbortController();
  const { client } = scriptedClient(gatewayTimeout);
  const write = client.put('a', 1, { signal: stop.signal });
  await outcomeAfter(1, write);
  stop.abort(new RaftdbError('Stop.', { code: 'SHUTTING_DOWN', status: null }));
  await expect(write).rejects.toMatchObject({ code: 'SHUTTING_DOWN', mayHaveHappened: true });
});

it.each([
  [408, true],
  [502, true],
  [403, false],
  [413, false],
])("after a proxy's %i, mayHaveHappened is %s", async (status, mayHaveHappened) => {
  const { client } = scriptedClient(() => new Response('proxy', { status }));
  expect(await outcomeAfter(20_000, client.put('a', 1))).toMatchObject({ status, mayHaveHappened });
});

const calls = {
  put: (client: RaftdbClient) => client.put('a', 1),
  'put with keepTtl': (client: RaftdbClient) => client.put('a', 1, { lease: '1', keepTtl: true }),
  increment: (client: RaftdbClient) => client.increment('a'),
  txn: (client: RaftdbClient) => client.txn({ then: [] }),
  lease: (client: RaftdbClient) => client.lease('1h'),
  lock: (client: RaftdbClient) => client.lock('l', { waitMs: 0 }, () => undefined),
  release: (client: RaftdbClient) => client.request('DELETE', '/lock/l?fence=1'),
};

it.each([
  ['put', 'CONDITION_FAILED', false, 'the nodes remember it'],
  ['put', 'LOCK_LOST', false, 'a fence never returns'],
  ['txn', 'LOCK_LOST', false, 'a fence holds for all branches'],
  ['put', 'LEASE_NOT_FOUND', false, 'a lease never returns'],
  ['put with keepTtl', 'LEASE_NOT_FOUND', true, 'the key may exist by then'],
  ['txn', 'LEASE_NOT_FOUND', true, 'another branch may need no lease'],
  ['increment', 'OUT_OF_RANGE', false, 'the nodes remember it'],
  ['increment', 'NOT_AN_INTEGER', false, 'the nodes remember it'],
  ['txn', 'OUT_OF_RANGE', false, 'the nodes remember it'],
  ['increment', 'LOCK_LOST', false, 'a fence never returns'],
  ['increment', 'LEASE_NOT_FOUND', true, 'the key may exist by then'],
  ['lease', 'LEASE_NOT_FOUND', true, 'it was granted and has expired'],
  ['lock', 'LOCKED', true, 'the lock may become free'],
  ['lock', 'LOCK_LOST', true, 'it was granted and has expired'],
  ['release', 'LOCK_LOST', true, 'a full store does not remember a release'],
] as const)(
  'after an unknown outcome, a %s keeps the code %s, with mayHaveHappened %s: %s',
  async (...[name, code, mayHaveHappened]) => {
    const { client } = scriptedClient((_request, number) => (number === 1 ? gatewayTimeout() : problem(412, code)));
    expect(await outcomeAfter(1000, calls[name](client))).toMatchObject({ code, mayHaveHappened });
    expect(await outcomeAfter(1000, calls[name](client))).toMatchObject({ code, mayHaveHappened: false });
  },
);

it("does not take another cluster's refusal for the outcome of an earlier attempt", async () => {
  const { client } = scriptedClient((_request, number) =>
    number === 1 ? gatewayTimeout() : problem(412, 'LOCK_LOST', { clusterId: 'new' }),
  );
  expect(await outcomeAfter(1000, client.put('a', 1))).toMatchObject(unknown);
});

it('sends no retry after a suspension that outlasted the timeout', async () => {
  const { client, sent } = scriptedClient(gatewayTimeout);
  const write = client.put('a', 1);
  await outcomeAfter(1, write);
  jest.setSystemTime(Date.now() + 60_000);
  expect(await outcomeAfter(1000, write)).toMatchObject({ mayHaveHappened: true });
  expect(sent).toHaveLength(1);
});

it('does not send a write whose wait for a starting watch has outlasted the timeout', async () => {
  const { client, sent } = scriptedClient(silence);
  await outcomeAfter(1, client.watch({ keys: 'a' }).next());
  const write = client.put('a', 1);
  await outcomeAfter(1, write);
  jest.setSystemTime(Date.now() + 60_000);
  expect(await outcomeAfter(10_000, write)).toMatchObject({ code: 'UNREACHABLE', mayHaveHappened: false });
  expect(sent.map(({ method }) => method)).not.toContain('PUT');
});

it('retries no longer than the idempotency record lasts, whatever the timeout, and states its age', async () => {
  const { client, sent } = scriptedClient(gatewayTimeout, { timeoutMs: Infinity });
  expect(await outcomeAfter(3_600_000, client.put('a', 1))).toMatchObject({ mayHaveHappened: true });
  const [first, last] = [sent[0], sent.at(-1)];
  expect(first?.headers).toEqual({
    'idempotency-key': expect.any(String),
    'idempotency-retention': '600s',
    'raftdb-expiry': '0',
  });
  expect(last?.headers['idempotency-age']).toMatch(/^5(69|70)s$/);
});

it('stops at a node that refuses a retry as too old', async () => {
  const { client, sent } = scriptedClient(() => problem(504, 'OUTCOME_UNKNOWN', { retentionMs: 60_000 }));
  expect([await outcomeAfter(20_000, client.put('a', 1)), sent.length]).toMatchObject([unknown, 1]);
});

it('retries for longer while no attempt may have happened', async () => {
  const { client } = scriptedClient(({ atMs }) =>
    atMs < 900_000 ? problem(503, 'NO_LEADER') : Response.json({ revision: 1 }),
  );
  expect(await outcomeAfter(1_000_000, client.put('a', 1, { timeoutMs: Infinity }))).toEqual({ revision: 1 });
});

it.each([
  ['PUT', '/key/a'],
  ['DELETE', '/key/a'],
  ['POST', '/lease'],
  ['PUT', '/rights'],
] as const)('repeats request(%s %s) with one idempotency key', async (method, path) => {
  const { client, sent } = scriptedClient((_request, number) => (number === 1 ? gatewayTimeout() : Response.json({})));
  expect(await outcomeAfter(1000, client.request(method, path))).toEqual({});
  const [key, ...others] = sent.map(({ headers }) => headers['idempotency-key']);
  expect([typeof key, others]).toEqual(['string', [key]]);
});

it.each(['/token', '/cluster/leader'])(
  'does not repeat request(POST %s), which could take effect twice',
  async (path) => {
    const { client, sent } = scriptedClient(gatewayTimeout);
    expect(await outcomeAfter(1000, client.request('POST', path))).toMatchObject({ mayHaveHappened: true });
    expect(sent).toHaveLength(1);
  },
);

it.each([
  [403, 'FORBIDDEN', { code: 'FORBIDDEN' }],
  [503, 'NO_LEADER', { code: 'NO_LEADER' }],
  [404, 'LEASE_NOT_FOUND', { code: 'none' }],
])('reports a revocation that gets %i %s', async (status, code, expected) => {
  const { client } = scriptedClient(({ method }) =>
    method === 'DELETE' ? problem(status, code) : Response.json(grant),
  );
  const lease = await client.lease('3s');
  expect(
    await outcomeAfter(
      5000,
      lease.revoke().then(() => ({ code: 'none' })),
    ),
  ).toMatchObject(expected);
});

it('does not repeat a write whose response the json option rejects', async () => {
  const parse = (): never => {
    throw new SyntaxError('forbidden member');
  };
  const { client, sent } = scriptedClient(() => Response.json({ revision: 1 }), { json: { ...exactJson, parse } });
  await expect(client.put('a', 1)).rejects.toMatchObject({ code: 'PARSE_FAILED', mayHaveHappened: true });
  expect(sent).toHaveLength(1);
});

it('writes with exactJson what JSON.stringify writes, around raw values', () => {
  const shared = { at: new Date(0) };
  const value = {
    shared,
    again: [shared, undefined, () => 1],
    skipped: () => 1,
    boxed: Object(5) as unknown,
    url: new URL('http://a/'),
  };
  expect(exactJson.stringify(value)).toBe(JSON.stringify(value));
  expect(exactJson.stringify({ id: rawJson('1.0'), ...shared })).toBe('{"id":1.0,"at":"1970-01-01T00:00:00.000Z"}');
  const cycle: unknown[] = [];
  cycle.push({ cycle });
  expect(() => exactJson.stringify(cycle)).toThrow(/contains itself/);
});

it('quotes a refusal as that of the last attempt if an earlier one may have happened', async () => {
  const { client } = scriptedClient((_request, number) =>
    number === 1 ? gatewayTimeout() : problem(404, 'LEASE_NOT_FOUND'),
  );
  expect(await outcomeAfter(1000, calls['put with keepTtl'](client))).toMatchObject({
    code: 'LEASE_NOT_FOUND',
    message: expect.stringMatching(/^The write may have happened: .* The last attempt failed: /),
  });
});

it('does not send keepTtl: false in a path', async () => {
  const { client, sent } = scriptedClient(() => Response.json({}));
  await client.put('k', 1, { keepTtl: false });
  expect(sent.map(({ path }) => path)).toEqual(['/key/k']);
});
