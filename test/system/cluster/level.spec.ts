import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { levelMax } from '../../../src/state-machine/index.js';
import { ProcessCluster } from '../../support/cluster/process-cluster.js';

interface Levelled {
  readonly level: number;
  readonly levelHeldBackBy: readonly string[];
  readonly members: readonly { readonly id: string }[];
}

let cluster: ProcessCluster;

beforeAll(async () => {
  cluster = await ProcessCluster.start(3);
});

afterAll(async () => {
  await cluster.destroy();
});

it('a new cluster has the highest level by itself, and keeps it through restarts', async () => {
  const shown = async (id: string): Promise<Levelled> => (await cluster.node(id).json('/cluster')).body as Levelled;
  for (const node of cluster.nodes) {
    await node.until(async () => (await shown(node.id)).level === levelMax, 'at the highest level');
    expect((await shown(node.id)).levelHeldBackBy).toEqual([]);
  }
  const [first] = cluster.nodes;
  await first?.stop('SIGKILL');
  first?.start();
  await first?.ready();
  expect((await shown('node01')).level).toBe(levelMax);
  expect(await first?.json('/cluster/level', { method: 'POST' })).toMatchObject({
    status: 200,
    body: { level: levelMax },
  });
});

it('a node that reads no level is not let in, and learns which version it needs', async () => {
  const [node] = cluster.nodes;
  const joiner = { id: 'node04', instanceId: 'i4', httpAddr: '127.0.0.1:1', raftAddr: '127.0.0.1:2' };
  const join = (headers: Record<string, string>): Promise<{ status: number; body: unknown }> | undefined =>
    node?.json('/join', { method: 'POST', body: JSON.stringify(joiner), headers });
  expect(await join({})).toMatchObject({
    status: 400,
    body: { code: 'INVALID_PARAMETER', detail: expect.stringContaining('raftdb 0.6.0 or later') as unknown },
  });
  expect(await join({ 'raftdb-level': 'x' })).toMatchObject({ status: 400 });
  expect(await join({ 'raftdb-level': String(levelMax) })).toMatchObject({ status: 200 });
});
