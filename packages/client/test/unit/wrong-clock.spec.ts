import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { FetchTransport, RaftdbClient } from '../../src/index.js';
import type { ClientOptions } from '../../src/index.js';
import {
  openResponse,
  outcomeAfter,
  problem,
  scriptedClient,
  scriptedRuntime,
  useVirtualTime,
} from '../support/scripted-client.js';
import type { Sent } from '../support/scripted-client.js';

const expired = 'The JWT was refused: it has expired. Nothing was changed.';
const early = 'The JWT was refused: it is not valid yet. Nothing was changed.';
const unexplained = 'Send a token that is valid, as "Authorization: Bearer ID.SECRET". Nothing was changed.';

const grant = { name: 'l', waitedMs: 0, lease: '1', fence: 1, ttlMs: 10_000, remainingMs: 10_000, revision: 1 };
const refusal = (detail = expired): Response => problem(401, 'UNAUTHENTICATED', { detail });

function jwt({ nbf = 0, exp = 3600 } = {}): string {
  const claims = { sub: 'zoë???>>>', nbf: Date.now() / 1000 + nbf, exp: Date.now() / 1000 + exp };
  return `header.${Buffer.from(JSON.stringify(claims)).toString('base64url')}.signature`;
}

/** The first node that gets a request of `route` refuses all from then on. */
function clusterFailingAt(route: RegExp, options: Partial<ClientOptions> = {}, detail = expired) {
  const refused: string[] = [];
  const transport = new FetchTransport((url, init) => {
    const { host, pathname } = new URL(url);
    if (refused.length === 0 ? route.test(pathname) : refused.includes(host)) {
      refused.push(host);
      return Promise.resolve(refusal(detail));
    }
    const synced = '{"event":"synced","revision":1}\n';
    return Promise.resolve(pathname === '/watch' ? openResponse(init as Sent, synced) : Response.json(grant));
  });
  const endpoints = '127.0.0.1,127.0.0.2,127.0.0.3';
  return {
    client: new RaftdbClient({ endpoints, transport, runtime: scriptedRuntime(), token: jwt(), ...options }),
    refused,
  };
}

beforeEach(useVirtualTime);
afterEach(() => {
  jest.useRealTimers();
});

it.each([
  [expired, jwt()],
  [early, jwt({ nbf: 30 })],
  [expired, () => jwt({ exp: 3600 + Math.random() })],
])('leaves a node that says of a valid JWT: %s', async (detail, token) => {
  const { client, refused } = clusterFailingAt(/./, { token }, detail);
  await client.put('a', 1);
  await client.put('a', 2);
  expect(refused).toHaveLength(1);
});

it('opens a watch at another node', async () => {
  const events = clusterFailingAt(/watch/).client.watch({ initial: true });
  expect(await outcomeAfter(10, events.next())).toMatchObject({ value: { type: 'present' } });
});

it('renews a lease at another node', async () => {
  const { client, refused } = clusterFailingAt(/lease\/1/);
  const lease = await client.lease('10s');
  await jest.advanceTimersByTimeAsync(30_000);
  expect([lease.signal.aborted, refused.length]).toEqual([false, 1]);
});

it('repeats a batch with its idempotency key', async () => {
  const keys: unknown[] = [];
  const respond = ({ body = '{}', headers }: Sent): Response => {
    const { operations = [] } = JSON.parse(body) as { operations?: unknown[] };
    return operations.length > 1 && keys.push(headers['idempotency-key']) === 1
      ? refusal()
      : Response.json({ revision: 1, results: operations.map(() => ({ status: 200, body: { revision: 1 } })) });
  };
  const { client } = scriptedClient(respond, { token: jwt() });
  const puts = Array.from({ length: 40 }, (_, index) => client.put(`k${index}`, 1));
  expect(await outcomeAfter(100, Promise.all(puts))).toHaveLength(40);
  expect(keys).toEqual([expect.any(String), keys[0]]);
});

it('closes the idle connections only once if nodes close those on which they refuse', async () => {
  const closeIdle = jest.fn();
  const respond = () => Promise.resolve(problem(401, 'UNAUTHENTICATED', { detail: expired, nodeTime: '' }));
  const transport = Object.assign(new FetchTransport(respond), { closeIdle });
  await expect(clusterFailingAt(/./, { endpoints: '127.0.0.1', transport }).client.put('a', 1)).rejects.toThrow();
  expect(closeIdle).toHaveBeenCalledTimes(1);
});

it('opens a new connection to a load balancer', async () => {
  const closeIdle = jest.fn();
  const respond = () => Promise.resolve(closeIdle.mock.calls.length === 0 ? refusal() : Response.json(grant));
  const transport = Object.assign(new FetchTransport(respond), { closeIdle });
  await expect(clusterFailingAt(/./, { endpoints: '127.0.0.1', transport }).client.put('a', 1)).resolves.toBeDefined();
});

it.each([
  ['a JWT that all nodes refuse', 9, jwt(), expired],
  ['an expired JWT', 1, jwt({ exp: -1 }), expired],
  ['a future JWT', 1, jwt({ nbf: 3000 }), early],
  ['a JWT with another fault', 1, jwt(), 'The JWT was refused: it is for another audience.'],
  ['a revoked binding', 1, jwt(), unexplained],
  ['a secret', 1, 'id.s', expired],
])('gives up on %s after %i attempts', async (_name, attempts, token, message) => {
  const { client, sent } = scriptedClient(() => refusal(message), { token });
  await expect(client.put('a', 1)).rejects.toMatchObject({ code: 'UNAUTHENTICATED', message, mayHaveHappened: false });
  expect(sent).toHaveLength(attempts);
});
