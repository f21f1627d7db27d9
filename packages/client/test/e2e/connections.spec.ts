import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import type { AddressInfo, Server, Socket } from 'node:net';
import { afterAll, afterEach, beforeAll, expect, it } from '@jest/globals';
import { ProcessCluster } from '../../../../test/support/cluster/process-cluster.js';
import { RaftdbClient } from '../../src/index.js';
import { laneSizes } from '../../src/requests/pool.js';

let cluster: ProcessCluster;
const relays: Server[] = [];
/** The open connections of all relays, from the client's side to the node's. */
const open = new Map<Socket, Socket>();
let openMax = 0;

beforeAll(async () => {
  cluster = await ProcessCluster.start(3);
});

afterEach(() => {
  [...open].flat().forEach((socket) => socket.destroy());
  open.clear();
  relays.splice(0).forEach((relay) => relay.close());
  openMax = 0;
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

it.each([
  ['requests', false, laneSizes.calls],
  ['batches', true, laneSizes.batches],
])('writes a burst in %s over few connections, and keeps a lock meanwhile', async (name, batching, connections) => {
  const endpoints = await Promise.all(cluster.nodes.map(({ url }) => relayTo(url)));
  const store = new RaftdbClient({ endpoints, timeoutMs: 240_000, batching });
  await store.lock('locks/burst', { ttl: '10s' }, ({ signal }) =>
    Promise.all(Array.from({ length: 10_000 }, (_, index) => store.put(`${name}/${index}`, index, { signal }))),
  );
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
  const store = new RaftdbClient({ endpoints, attemptMs: 3000, onAttempt: ({ code }) => codes.push(code) });
  await Promise.all(Array.from({ length: 20 }, () => store.count('none/', { level: 'stale' })));
  for (const [near, far] of open) {
    near.unpipe(far);
    kill(near);
  }
  codes.length = 0;
  await store.count('none/', { level: 'stale' });
  expect(codes).toEqual(['UNREACHABLE', null]);
  await store.close();
});
