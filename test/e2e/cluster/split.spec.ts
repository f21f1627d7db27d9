import { rmSync, statSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it } from '@jest/globals';
import { raftd } from '../../support/cluster/node-process.js';
import type { NodeProcess } from '../../support/cluster/node-process.js';
import { ProcessCluster, quickBootstrap } from '../../support/cluster/process-cluster.js';
import { read, tryPut } from '../../support/http/http-client.js';

let cluster: ProcessCluster;

afterEach(() => cluster.destroy());

function recover({ id, addresses, dataDir }: NodeProcess, ...flags: readonly string[]): ReturnType<typeof raftd> {
  return raftd(['recover', '--keep', `${id}=${addresses.http}`, ...flags, dataDir]);
}

it('a first node that has bootstrapped again exits once it is called, until the operator chooses a cluster', async () => {
  cluster = await ProcessCluster.start(2, quickBootstrap);
  const [first, second] = [cluster.node('node01'), cluster.node('node02')];
  await Promise.all([first.stop('SIGKILL'), second.stop('SIGKILL')]);
  rmSync(first.dataDir, { recursive: true });
  first.start();
  await first.ready();
  expect(await tryPut(first, 'new', 'kept')).toBe('acknowledged');

  second.start();
  const refusal = [6, expect.stringMatching(/second cluster.*--join .*--replace.*--bootstrap-expect 1/)];
  expect([await first.exited(), first.output]).toEqual(refusal);
  await second.stop('SIGKILL');
  first.start('-join', second.addresses.http);
  expect([await first.exited(), first.output]).toEqual(refusal);

  first.start('--bootstrap-expect', '1');
  await first.ready();
  second.start();
  await first.until(() => Promise.resolve(first.output.includes('believes that this node is a member')), 'called');
  expect(await read(first, 'new', 'consistent')).toBe('kept');
});

it('raftd recover refuses while another member runs or is frozen, unless it is forced', async () => {
  cluster = await ProcessCluster.start(3, quickBootstrap);
  const node = cluster.node('node03');
  await node.stop('SIGTERM');
  cluster.node('node02').signal('SIGSTOP');
  const { clusterId } = await cluster.view(cluster.node('node01'));

  expect(await recover(node)).toEqual({
    code: 3,
    output: expect.stringMatching(/could split the cluster, because node01 runs; node02 accepts connections/),
  });
  node.start();
  await node.ready();
  expect((await cluster.view(node)).clusterId).toBe(clusterId);

  await node.stop('SIGTERM');
  expect(await recover(node, '--force')).toMatchObject({ code: 0 });
});

it('a lone node whose write-ahead log is cut starts only after raftd recover, above its former revisions', async () => {
  cluster = await ProcessCluster.start(1, quickBootstrap);
  const node = cluster.node('node01');
  for (let count = 0; count < 40; count += 1) {
    expect(await tryPut(node, `k${count}`, 'stored')).toBe('acknowledged');
  }
  await node.stop('SIGKILL');
  const wal = join(node.dataDir, 'log.db-wal');
  truncateSync(wal, statSync(wal).size >> 1);
  node.start();
  expect([await node.exited(), node.output]).toEqual([5, expect.stringContaining('raftd recover')]);

  const beforeMs = Date.now();
  expect(await recover(node)).toEqual({ code: 0, output: expect.stringMatching(/but had reached entry \d+/) });
  node.start();
  await node.ready();

  expect(await read(node, 'k0', 'consistent')).toBe('stored');
  expect((await cluster.view(node)).revision).toBeGreaterThanOrEqual(100 * beforeMs);
});
