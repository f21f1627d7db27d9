import { readFile } from 'node:fs/promises';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { tryPut } from '../../../support/http/http-client.js';
import type { NodeProcess } from '../../../support/cluster/node-process.js';
import { ProcessCluster } from '../../../support/cluster/process-cluster.js';

let cluster: ProcessCluster;

beforeAll(async () => {
  cluster = await ProcessCluster.start(3);
});

afterAll(async () => {
  await cluster.destroy();
});

async function alarmsOf(node: NodeProcess): Promise<{ code: string; members: readonly string[] }[]> {
  return (await cluster.view(node)).alarms.map(({ code, members }) => ({ code, members }));
}

/** Waits until the node shows this alarm and no other; null: none at all. */
async function alarmed(node: NodeProcess, alarm: { code: string; members: readonly string[] } | null): Promise<void> {
  const expected = JSON.stringify(alarm === null ? [] : [alarm]);
  await node.until(async () => JSON.stringify(await alarmsOf(node)) === expected, `showing ${expected}`);
}

function replace(through: NodeProcess, { id, addresses }: NodeProcess): Promise<{ status: number; body: unknown }> {
  const body = JSON.stringify({ id, httpAddr: addresses.http, raftAddr: addresses.raft, replace: true });
  return through.json('/join', { method: 'POST', body });
}

const refused = [
  409,
  expect.objectContaining({ code: 'CONFLICT', detail: expect.stringContaining('Bring the missing') }),
];

it('of three members one is lost, then two: each loss is told, and nobody who is needed can be replaced', async () => {
  const { leader, followers } = await cluster.roles(cluster.node('node01'));
  const [lost, needed] = followers;
  if (lost === undefined || needed === undefined) {
    throw new Error('three nodes were started');
  }
  await alarmed(leader, null);
  await lost.stop('SIGKILL');
  for (const node of [leader, needed]) {
    await alarmed(node, { code: 'MEMBER_MISSING', members: [lost.id] });
  }
  await leader.says(
    `missing: ${lost.id}. Reads and writes continue, but with one more voter lost nothing can be written`,
  );

  for (const through of [leader, needed]) {
    for (const target of [leader, needed]) {
      const replaced = await replace(through, target);
      expect([replaced.status, replaced.body]).toEqual(refused);
      const removed = await through.json(`/cluster/members/${target.id}`, { method: 'DELETE' });
      expect([removed.status, removed.body]).toEqual(refused);
    }
  }
  expect((await cluster.view(needed)).leaderId).toBe(leader.id);
  expect(await tryPut(needed, 'still', 'written')).toBe('acknowledged');

  await leader.stop('SIGKILL');
  const gone = [leader.id, lost.id].sort();
  await alarmed(needed, { code: 'QUORUM_LOST', members: gone });
  const warning = `missing: ${gone.join(', ')}. Until 1 of them is back nothing can be written here`;
  await needed.says(warning);

  leader.start();
  await leader.ready();
  await needed.says('is the leader: reads and writes continue');
  lost.start();
  await lost.ready();
  await alarmed(needed, null);
  expect((await readFile(needed.logFile, 'utf8')).split(warning)).toHaveLength(2);
});
