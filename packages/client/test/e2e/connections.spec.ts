import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import type { AddressInfo, Server, Socket } from 'node:net';
import { afterAll, afterEach, beforeAll, expect, it, jest } from '@jest/globals';
import { Deferred } from '../../../../src/shared/lib/deferred.js';
import { ProcessCluster, quickBootstrap, stableLeader } from '../../../../test/support/cluster/process-cluster.js';
import { until } from '../../../../test/support/eventually.js';
import { RaftdbClient } from '../../src/index.js';
import type { HeldLock, HttpRequest, Transport } from '../../src/index.js';
import { laneSizes } from '../../src/requests/pools/lanes.js';
import { defaultTransport } from '../../src/transport/default-transport.js';
import { shiftWallClock } from '../support/clock.js';
import { withSend } from '../support/with-send.js';

const minuteMs = 60_000;
const patient = { timeoutMs: 60 * minuteMs, attemptMs: minuteMs };

let cluster: ProcessCluster;
const relays: Server[] = [];
/** The open connections of all relays, from the client's side to the node's. */
const open = new Map<Socket, Socket>();
let openMax = 0;

beforeAll(async () => {
  cluster = await ProcessCluster.start(3, [...stableLeader, ...quickBootstrap]);
});

afterEach(() => {
  [...open].flat().forEach((socket) => socket.destroy());
  open.clear();
  relays.splice(0).forEach((relay) => relay.close());
  openMax = 0;
  jest.restoreAllMocks();
});

afterAll(() => cluster.destroy());

/** A TCP proxy. @returns Its address. */
async function relayTo(url: string): Promise<string> {
  const relay = createServer((near) => {
    const far = connect(Number(new URL(url).port), '127.0.0.1');
    openMax = Math.max(openMax, open.set(near, far).size);
    near.on('close', () => open.delete(near));
    near
      .on('error', () => undefined)
      .pipe(far.on('error', () => undefined))
      .pipe(near);
  });
  relays.push(relay.listen(0, '127.0.0.1'));
  await once(relay, 'listening');
  return `127.0.0.1:${(relay.address() as AddressInfo).port}`;
}

/** The client's own transport, behind a step that may delay or change each request. */
function transportAfter(prepare: (request: HttpRequest) => HttpRequest | Promise<HttpRequest>): Transport {
  const transport = defaultTransport(undefined);
  return withSend(transport, async (request) => transport.send(await prepare(request)));
}

it.each([
  ['requests', false, laneSizes.calls],
  ['batches', true, laneSizes.writeBatches],
])('writes a burst in %s over few connections, and keeps a lock meanwhile', async (name, batching, connections) => {
  const endpoints = await Promise.all(cluster.nodes.map(({ url }) => relayTo(url)));
  const renewed = new Deferred<void>();
  let blocked = 0;
  const transport = transportAfter(async (request) => {
    if (request.method === 'PUT' || (typeof request.body === 'string' && request.body.includes(`${name}/`))) {
      blocked += 1;
      await renewed.promise;
    }
    return request;
  });
  const renewDuringBurst = async (held: HeldLock) => {
    await until(() => blocked >= connections, 'a burst that uses all its connections');
    shiftWallClock(25 * minuteMs);
    await until(() => held.remainingMs > 45 * minuteMs, 'a renewal during the burst');
    renewed.resolve();
  };
  const store = new RaftdbClient({ endpoints, transport, batching, ...patient });
  await store.lock('locks/burst', { ttl: '1h' }, async (held) => {
    const { signal } = held;
    const puts = Array.from({ length: 10_000 }, (_, index) => store.put(`${name}/${index}`, index, { signal }));
    await Promise.all([...puts, renewDuringBurst(held)]);
  });
  expect(await store.count(`${name}/`)).toBe(10_000);
  expect(openMax).toBeGreaterThanOrEqual(connections);
  expect(openMax).toBeLessThanOrEqual(connections + 32);
  await store.close();
});

it.each<[string, (near: Socket) => void]>([
  ['hang', (near) => near.resume()],
  ['are reset at their next use', (near) => near.on('data', () => near.resetAndDestroy()).resume()],
])('needs one more attempt when all idle connections %s', async (_how, kill) => {
  const codes: (string | null)[] = [];
  const endpoints = await relayTo(cluster.node('node01').url);
  // Only the attempt on a dead connection may time out.
  const limits: Partial<HttpRequest>[] = [];
  const transport = transportAfter((request) => ({ ...request, ...limits.pop() }));
  const store = new RaftdbClient({ endpoints, transport, ...patient, onAttempt: ({ code }) => codes.push(code) });
  await Promise.all(Array.from({ length: 20 }, () => store.count('none/', { level: 'stale' })));
  for (const [near, far] of open) {
    near.unpipe(far);
    kill(near);
  }
  codes.length = 0;
  limits.push({ patienceMs: 1000 });
  await store.count('none/', { level: 'stale' });
  expect(codes).toEqual(['UNREACHABLE', null]);
  await store.close();
});

it('sends a long body once from a new client, and changes nothing else', async () => {
  const endpoints = cluster.node('node01').url;
  const methods: string[] = [];
  const transport = transportAfter((request) => {
    methods.push(request.method);
    return request;
  });
  const [other, store] = [
    new RaftdbClient({ endpoints, ...patient }),
    new RaftdbClient({ endpoints, transport, ...patient }),
  ];
  const { revision } = await other.put('long', Uint8Array.of(1));
  expect([await store.put('long', 'x'.repeat(100_000)), methods]).toEqual([
    { revision: revision + 1 },
    ['POST', 'PUT'],
  ]);
  await Promise.all([other.close(), store.close()]);
});

it('replaces the idle connections to one node by those to the next, except for one', async () => {
  const { url } = cluster.node('node01');
  const [first, next] = [new URL(`http://${await relayTo(url)}`), new URL(`http://${await relayTo(url)}`)];
  const transport = defaultTransport(undefined);
  const request = { path: '/livez', headers: {}, body: null, signal: null, patienceMs: minuteMs, wholeMs: minuteMs };
  let connections = 0;
  relays[0]?.on('connection', () => (connections += 1));
  for (const base of [first, next, first]) {
    const send = async () => (await transport.send({ ...request, method: 'GET', base })).text();
    await Promise.all(Array.from({ length: 5 }, send));
  }
  transport.close();
  expect(connections).toBe(5 + 4);
});
