import { afterAll, beforeAll, expect, it } from '@jest/globals';
import type { Cluster, QuotaUsage } from '../../../../src/shared/protocol/cluster.js';
import { ProcessCluster } from '../../../support/cluster/process-cluster.js';

const MIB = 2 ** 20;

let cluster: ProcessCluster;

beforeAll(async () => {
  cluster = await ProcessCluster.start(
    3,
    ['--snapshot-bytes', String(MIB), '--log-keep-entries', '0', '--history-bytes-max', '0'],
    {
      env: (id) => ({ RAFTDB_MEMORY_BYTES: String((id === 'node03' ? 256 : 1024) * MIB) }),
    },
  );
});

afterAll(() => cluster.destroy());

async function quota(): Promise<QuotaUsage | undefined> {
  return ((await cluster.node('node01').json('/cluster')).body as Cluster).quota;
}

function untilLimitedBy(id: string): Promise<void> {
  return cluster.node('node01').until(async () => (await quota())?.limitedBy === id, `limited by ${id}`);
}

async function writeAll(letter: string): Promise<void> {
  for (let key = 0; key < 10; key += 1) {
    const body = JSON.stringify(letter.repeat(1_000_000));
    expect((await cluster.node('node01').json(`/key/${key}?timeout=30s`, { method: 'PUT', body })).status).toBe(200);
  }
}

it('the smallest member sets the quota until it is removed, and takes a snapshot in place of its data', async () => {
  const [first, small] = [cluster.node('node01'), cluster.node('node03')];
  await untilLimitedBy('node03');
  await writeAll('a');
  await cluster.settledChecksums();
  const { appliedIndex } = await cluster.view(small);
  await small.stop('SIGTERM');

  await writeAll('b');
  const { leader } = await cluster.roles(first);
  await leader.until(async () => {
    const { log } = (await leader.json('/status')).body as { log: { firstIndex: number } };
    return log.firstIndex > appliedIndex + 5;
  }, 'past the log of node03');
  expect((await quota())?.limitedBy).toBe('node03');

  small.start();
  await small.says('the node reloads from its storage');
  await small.ready();
  expect(new Set(await cluster.settledChecksums()).size).toBe(1);

  expect((await first.json('/cluster/members/node03', { method: 'DELETE' })).status).toBe(200);
  await untilLimitedBy('node01');
});
