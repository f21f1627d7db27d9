import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { ProcessCluster, quickBootstrap, stableLeader } from '../../support/cluster/process-cluster.js';
import { checkOrder } from '../../support/durability/durability-order.js';
import { readSystemCalls, straceArguments } from '../../support/durability/system-calls.js';
import { describeIf, mayRun } from '../../support/optional.js';

const writes = 1_000;
const writers = 8;
const quorum = 2;

async function writeAll(cluster: ProcessCluster): Promise<void> {
  let next = 0;
  const write = async (writer: number): Promise<void> => {
    const node = cluster.nodes[writer % cluster.nodes.length];
    while (next < writes) {
      next += 1;
      const mark = `mark-${String(next).padStart(6, '0')}`;
      const headers = { 'x-request-id': mark };
      // A large batch spans SQLite pages, whose boundary can split the mark in the key or in the value, but not both.
      const answer = await node?.json(`/key/${mark}`, { method: 'PUT', body: JSON.stringify(mark), headers });
      expect(answer?.status).toBe(200);
    }
  };
  await Promise.all(Array.from({ length: writers }, (_, writer) => write(writer)));
}

describeIf(mayRun('strace', ['-f', 'true']))('real nodes', () => {
  test('sync their logs before they acknowledge, and a quorum before a client is answered', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'raftdb-strace-'));
    const cluster = await ProcessCluster.start(3, [...stableLeader, ...quickBootstrap], {
      launcher: (id) => ['strace', ...straceArguments, '-o', join(folder, id)],
    });
    try {
      const { term } = await cluster.view(cluster.node('node01'));
      await writeAll(cluster);
      expect((await cluster.view(cluster.node('node01'))).term).toBe(term);
      // A graceful leader would wait for a stopped follower to take over.
      const { leader, followers } = await cluster.roles(cluster.node('node01'));
      await Promise.all(followers.map((node) => node.stop('SIGTERM')));
      await leader.stop('SIGKILL');
      const calls = new Map(cluster.nodes.map(({ id }) => [id, readSystemCalls(folder, id)]));
      const report = checkOrder(calls, quorum);
      expect(report.problems.slice(0, 10)).toEqual([]);
      expect(report.answered.size).toBe(writes);
      expect(report.acknowledgements).toBeGreaterThan(100);
    } finally {
      await cluster.destroy();
      await rm(folder, { recursive: true, force: true });
    }
  });
});
