import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { afterAll, afterEach, beforeAll, expect, it } from '@jest/globals';
import { RaftdbClient } from 'raftdb-client';
import { ProcessCluster } from '../../../../test/support/cluster/process-cluster.js';
import { eventually, patienceMs, until } from '../../../../test/support/eventually.js';
import { distribute } from '../../src/distribute.js';

interface Replica {
  readonly child: ChildProcess;
  readonly exit: Promise<unknown>;
  readonly serving: Set<string>;
}

const tenants = ['acme', 'globex', 'initech', 'umbrella', 'a/b', 'größe'];
const replicas = new Set<Replica>();
const clients: RaftdbClient[] = [];

let cluster: ProcessCluster;
let endpoints: string;

beforeAll(async () => {
  cluster = await ProcessCluster.start(1);
  endpoints = cluster.node('node01').url;
});

afterEach(async () => {
  await Promise.all([...replicas].map((replica) => stop(replica, 'SIGKILL')));
  await Promise.all(clients.splice(0).map((client) => client.close()));
});

afterAll(() => cluster.destroy());

function connect(): RaftdbClient {
  const client = new RaftdbClient({ endpoints, timeoutMs: patienceMs });
  clients.push(client);
  return client;
}

function start(): Replica {
  const child = spawn(process.execPath, ['examples/tenants/dist/main.js', ...tenants], {
    env: { RAFTDB_ENDPOINTS: endpoints },
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  const replica = { child, exit: once(child, 'exit'), serving: new Set<string>() };
  createInterface({ input: child.stdout }).on('line', (line) => {
    const [verb, tenant = ''] = line.split(' ');
    replica.serving[verb === 'serving' ? 'add' : 'delete'](tenant);
  });
  replicas.add(replica);
  return replica;
}

async function stop(replica: Replica, signal: NodeJS.Signals): Promise<unknown> {
  replicas.delete(replica);
  replica.child.kill(signal);
  return replica.exit;
}

/** Until each tenant has one replica, and all replicas have equally many. */
async function untilShared(): Promise<void> {
  const shares = () => [...replicas].map(({ serving }) => [...serving]);
  const isShared = () =>
    shares().every(({ length }) => length === tenants.length / replicas.size) &&
    new Set(shares().flat()).size === tenants.length;
  await eventually(isShared, { failure: () => JSON.stringify(shares()) });
}

it('shares the tenants evenly through a rolling deployment, a restart of the store and a crash', async () => {
  const first = [start(), start(), start()];
  await untilShared();
  for (const replica of first) {
    expect(await stop(replica, 'SIGTERM')).toEqual([0, null]);
    await untilShared();
    start();
    await untilShared();
  }

  const node = cluster.node('node01');
  await node.stop('SIGKILL');
  node.start();
  await node.ready();
  const [crashed] = [...replicas] as [Replica];
  await stop(crashed, 'SIGKILL');
  await untilShared();
  const store = connect();
  for (const { child, serving } of replicas) {
    for (const tenant of serving) {
      await until(async () => (await store.get<{ by: number }>(`tenants/${tenant}/synced`))?.by === child.pid);
    }
  }
});

it('never serves an item twice at once, and follows the list of each replica', async () => {
  const servers = new Map<string, string>();
  const overlaps: string[] = [];
  const join = (replica: string, items: string[]) =>
    distribute(connect(), 'locks/lists', items, async (item, { signal }) => {
      overlaps.push(...(servers.has(item) ? [item] : []));
      servers.set(item, replica);
      await once(signal, 'abort');
      // The next replica must wait for work that is slow to end.
      await connect().put('ended', item);
      servers.delete(item);
    });
  const untilServed = (expected: Record<string, string>) =>
    until(() => JSON.stringify([...servers].sort()) === JSON.stringify(Object.entries(expected)));

  const old = await join('old', ['a', 'b']);
  await untilServed({ a: 'old', b: 'old' });
  await join('new', ['b', 'c']);
  await connect().put('locks/lists/members/edited', 7);
  await old.setItems(['a']);
  await untilServed({ a: 'old', b: 'new', c: 'new' });
  await old.setItems([]);
  await untilServed({ b: 'new', c: 'new' });
  expect(overlaps).toEqual([]);
});

it('reports work that throws, and starts it again', async () => {
  const errors: unknown[] = [];
  const work = () => Promise.reject(new Error('The partner is down.'));
  await distribute(connect(), 'locks/failing', ['a'], work, { retryMs: 1, onError: (error) => errors.push(error) });
  await until(() => errors.length >= 2);
  expect(errors[1]).toEqual(new Error('The partner is down.'));
});
