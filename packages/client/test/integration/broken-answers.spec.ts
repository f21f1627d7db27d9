import { once } from 'node:events';
import { createServer } from 'node:http';
import type { Server, ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { startNode } from '../../../../src/index.js';
import { Deferred } from '../../../../src/shared/lib/deferred.js';
import { FetchTransport, RaftdbClient } from '../../src/index.js';
import type { AttemptReport, Transport } from '../../src/index.js';
import { NodeTransport } from '../../src/transport/node-transport.js';
import { TimeoutError } from '../../src/transport/transport.js';
import { holdClock, holdingClock, startVirtualClock, stopVirtualClock } from '../support/clock.js';
import { optionsThrough, startTestServer } from '../support/in-memory-server.js';
import { pause } from '../support/waiting.js';
import { withSend } from '../support/with-send.js';

/** Ends or damages an answer. */
type Fault = (response: ServerResponse) => void;

let servers: Server[] = [];

beforeEach(startVirtualClock);

afterEach(() => {
  stopVirtualClock();
  servers.forEach((server) => {
    server.closeAllConnections();
    server.close();
  });
  servers = [];
});

/** Starts a server whose first answer is damaged. */
async function faulty(
  fault: Fault,
  later: Fault = (response) => response.end('{"revision":7}'),
): Promise<{ readonly url: string; readonly keys: string[] }> {
  const keys: string[] = [];
  const server = createServer((request, response) => {
    request.resume();
    keys.push(String(request.headers['idempotency-key']));
    (keys.length === 1 ? fault : later)(response);
  });
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, keys };
}

const faults: [string, Fault, string][] = [
  ['ends within its body', (response) => response.write('{"revi', () => response.destroy()), 'UNREACHABLE'],
  ['stops within its body', (response) => response.write('{"revi'), 'UNREACHABLE'],
  ['is a page of a proxy', (response) => response.end('<html>Please log in</html>'), 'UNEXPECTED_ANSWER'],
  ['is an error of a proxy', (response) => response.writeHead(502).end('Bad Gateway'), 'UNEXPECTED_ANSWER'],
];

const transports: [string, Transport][] = [
  ['Node', new NodeTransport()],
  ['fetch', new FetchTransport()],
];

it.each(
  transports.flatMap(([name, transport]) => faults.map(([what, ...rest]) => [name, what, transport, ...rest] as const)),
)('by %s: a write whose answer %s is sent again as the same', async (_name, _what, transport, fault, code) => {
  const { url, keys } = await faulty(fault);
  const reports: AttemptReport[] = [];
  const store = new RaftdbClient({
    transport: holdingClock(transport),
    endpoints: url,
    attemptMs: 3000,
    onAttempt: (report) => reports.push(report),
  });
  expect(await store.put('a', 1)).toEqual({ revision: 7 });
  expect(keys).toHaveLength(2);
  expect(new Set(keys).size).toBe(1);
  expect(reports.map((report) => report.code)).toEqual([code, null]);
  await store.close();
});

it.each(transports)('by %s: a body that is read only after its request has ended rejects', async (_name, transport) => {
  const closed = new Deferred<unknown>();
  const { url } = await faulty((response) => response.on('close', closed.resolve).write('{"revi'));
  const request = { method: 'GET', base: new URL(url), path: '/', headers: {}, body: null };
  const ending = new AbortController();
  const response = await transport.send({ ...request, signal: ending.signal, patienceMs: 60_000, wholeMs: 60_000 });
  ending.abort();
  await closed.promise;
  await expect(response.text()).rejects.toThrow(/aborted/);
});

it('waits for a lock no longer than for other answers if no node is there', async () => {
  const transport = { send: () => Promise.reject(new Error('refused')), close: () => undefined };
  const store = new RaftdbClient({ endpoints: 'localhost', transport, timeoutMs: 300 });
  await expect(store.lock('a', () => 'work')).rejects.toMatchObject({ code: 'UNREACHABLE' });
});

it.each(transports)('by %s: a last attempt without time does not hide why others failed', async (_name, transport) => {
  const askedAgain = new Deferred<unknown>();
  const { url } = await faulty((response) => response.destroy(), askedAgain.resolve);
  // Time passes between the attempts, and once the second has arrived.
  const send: Transport['send'] = (request) => {
    const response = transport.send(request);
    void holdClock(Promise.race([Promise.allSettled([response]), askedAgain.promise]));
    return response;
  };
  const store = new RaftdbClient({ transport: withSend(transport, send), endpoints: url, timeoutMs: 3000 });
  const error = await store.get('a').catch((reason: unknown) => reason);
  expect(error).toMatchObject({ code: 'UNREACHABLE', message: expect.not.stringMatching(/no complete response/) });
  await store.close();
});

it('a last attempt without time says nothing about its node', async () => {
  const server = await startTestServer();
  const asked: URL[] = [];
  const options = optionsThrough(server, async ({ base, patienceMs }, send) => {
    asked.push(base);
    if (asked.length > 2) {
      return send();
    }
    // The first node fails shortly before the time of the call is over.
    await pause(asked.length === 1 ? patienceMs - 20 : patienceMs);
    throw new TimeoutError('no answer');
  });
  const store = new RaftdbClient({ ...options, endpoints: ['http://a', 'http://b'], timeoutMs: 1000 });
  await expect(store.get('a')).rejects.toMatchObject({ code: 'UNREACHABLE' });
  expect(asked).toHaveLength(2);
  await store.get('a');
  expect(asked.at(-1)).not.toBe(asked[0]);
  await store.close();
  await server.stop();
});

it('a refusal is certain, also if the first answer was lost', async () => {
  const server = await startTestServer();
  const store = new RaftdbClient(server.options());
  const { revision } = await store.put('a', 1);
  const asked = new Set<string>();
  const losing = new RaftdbClient(
    optionsThrough(server, async ({ path }, send) => {
      const answer = await send();
      if (!asked.has(path)) {
        asked.add(path);
        await answer.text();
        throw new Error('the connection has ended');
      }
      return answer;
    }),
  );
  const refused = { code: 'CONDITION_FAILED', mayHaveHappened: false };
  await expect(losing.put('a', 2, { ifMissing: true })).rejects.toMatchObject(refused);
  expect(await losing.put('b', 2, { ifMissing: true })).toEqual({ revision: revision + 1 });
  await store.lock('l', async () => {
    await expect(losing.lock('l', { waitMs: 0 }, () => 0)).rejects.toMatchObject({ code: 'LOCKED' });
  });
  await Promise.all([store.close(), losing.close()]);
  await server.stop();
});

/** Browsers hide redirects that they do not follow. */
async function fetchOfBrowser(...request: Parameters<typeof fetch>): Promise<Response> {
  const response = await fetch(...request);
  return response.status === 307
    ? Object.defineProperty(Response.error(), 'type', { value: 'opaqueredirect' })
    : response;
}

it.each([...transports, ['a browser', new FetchTransport(fetchOfBrowser)] as const])(
  'by %s: a redirect is no answer, and followed to no other site',
  async (_name, transport) => {
    const other = await faulty((response) => response.writeHead(401).end());
    const { url } = await faulty(
      (response) => response.writeHead(307, { location: `${other.url}/key/a` }).end(),
      (response) => response.destroy(),
    );
    const store = new RaftdbClient({ transport: holdingClock(transport), endpoints: url, timeoutMs: 1000 });
    await expect(store.get('a')).rejects.toMatchObject({ code: 'UNREACHABLE' });
    expect(other.keys).toEqual([]);
    await store.close();
  },
);

it('a node that redirects to the leader is asked to forward', async () => {
  stopVirtualClock();
  const leader = await startNode({ routing: 'redirect', dialBackoffMaxMs: 10 });
  const follower = await startNode({ routing: 'redirect', join: leader.url, dialBackoffMaxMs: 10 });
  const store = new RaftdbClient({ endpoints: follower.url, timeoutMs: 120_000 });
  const { revision } = await store.put('a', 1);
  expect(await store.getItem('a')).toMatchObject({ modRevision: revision });
  await store.close();
  await follower.stop();
  await leader.stop();
});

it.each(transports)('by %s: close() ends a call that a node does not answer', async (_name, transport) => {
  const asked = new AbortController();
  const { url, keys } = await faulty(() => {
    asked.abort();
  });
  const store = new RaftdbClient({
    transport: holdingClock(transport),
    endpoints: url,
    timeoutMs: 60_000,
    attemptMs: 60_000,
  });
  const call = store.put('a', 1).catch((reason: unknown) => reason);
  await once(asked.signal, 'abort');
  await store.close();
  expect(await call).toMatchObject({ code: 'OUTCOME_UNKNOWN', cause: { code: 'SHUTTING_DOWN' } });
  expect(keys).toHaveLength(1);
});

it('close() ends a call between two attempts', async () => {
  const { url, keys } = await faulty((response) => response.writeHead(503, { 'retry-after': '1' }).end());
  const store = new RaftdbClient({
    transport: holdingClock(new NodeTransport()),
    endpoints: url,
    onAttempt: () => {
      setImmediate(() => void store.close());
    },
  });
  await expect(store.get('a')).rejects.toMatchObject({ code: 'SHUTTING_DOWN' });
  expect(keys).toHaveLength(1);
});
