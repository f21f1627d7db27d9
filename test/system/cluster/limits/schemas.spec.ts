import { afterAll, beforeAll, expect, it } from '@jest/globals';
import type { NodeProcess } from '../../../support/cluster/node-process.js';
import { ProcessCluster } from '../../../support/cluster/process-cluster.js';

let cluster: ProcessCluster;

async function put(node: NodeProcess, path: string, body: unknown) {
  const init = { method: 'PUT', body: JSON.stringify(body), signal: AbortSignal.timeout(120_000) };
  return (await node.json(`${path}${path.includes('?') ? '&' : '?'}timeout=2m`, init)).body;
}

beforeAll(async () => {
  cluster = await ProcessCluster.start(3);
});

afterAll(() => cluster.destroy());

it('a value that would take for ever is refused, while the node serves other writes', async () => {
  const node = cluster.node('node02');
  const branch = { items: { $ref: '#' } };
  await put(node, '/schema?key=costly', { allOf: [branch, branch] });
  const refusal = put(node, '/key/costly', JSON.parse('['.repeat(100) + ']'.repeat(100)));
  expect(await put(node, '/key/plain', 1)).toHaveProperty('revision');
  expect(await refusal).toMatchObject({ status: 422, violation: { rule: 'limit' } });
  expect(await put(node, '/key/costly', [[]])).toHaveProperty('revision');
});

it('a node that was down refuses what breaks a schema from that time', async () => {
  const { leader, followers } = await cluster.roles(cluster.node('node01'));
  const [follower = leader] = followers;
  expect(await follower.stop('SIGTERM')).toBe(0);
  await put(leader, '/schema?prefix=flags/', { type: 'boolean' });
  follower.start();
  await follower.ready();
  expect(await put(follower, '/key/flags/a', 'true')).toMatchObject({ status: 422, violation: { rule: 'type' } });
  expect(await put(follower, '/key/flags/a', true)).toHaveProperty('revision');
  expect(new Set(await cluster.settledChecksums()).size).toBe(1);
});
