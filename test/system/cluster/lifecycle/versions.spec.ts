import { rm } from 'node:fs/promises';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import type { NodeProcess } from '../../../support/cluster/node-process.js';
import { patientRequests, ProcessCluster } from '../../../support/cluster/process-cluster.js';
import { PostgresServer } from '../../../support/postgres/postgres-server.js';
import { describeWithPostgres } from '../../../support/postgres/postgres.js';

/** A new member needs a snapshot, and the history holds only a few changes. */
const flags = ['--history-bytes-max=16384', '--snapshot-entries=100', '--log-keep-entries=0', ...patientRequests];

const put = (node: NodeProcess, path: string, value: unknown) =>
  node.json(path, { method: 'PUT', body: JSON.stringify(value) });

async function versionsAt(node: NodeProcess) {
  const { body } = await node.json('/key/config?history=true&level=consistent');
  return (body as { changes: { time: string | null }[] }).changes;
}

describeWithPostgres('a cluster on SQLite and Postgres', () => {
  let server: PostgresServer;
  let cluster: ProcessCluster;

  beforeAll(async () => {
    server = await PostgresServer.start({ settings: [] });
    const postgres = { RAFTDB_STORAGE: 'postgres', RAFTDB_POSTGRES_URL: server.url };
    cluster = await ProcessCluster.start(3, flags, { env: (id) => (id === 'node02' ? postgres : {}) });
  });

  afterAll(() => cluster.destroy());
  afterAll(() => server.stop());

  it('keeps lasting versions through other writes, a crash of all nodes and a replaced node', async () => {
    const [first, replaced] = [cluster.node('node01'), cluster.node('node03')];
    await put(first, '/schema?key=config', {});
    await put(first, '/key/config', { percent: 1 });
    await first.json('/key/config', { method: 'DELETE' });
    await put(first, '/key/config', { percent: 2 });
    await first.until(async () => (await versionsAt(first)).every(({ time }) => time !== null), 'aware of the time');
    for (let count = 0; count < 250; count += 1) {
      await put(first, '/key/busy', 'x'.repeat(1000));
    }
    expect((await first.json('/key/config?revision=3')).status).toBe(410);
    const versions = await versionsAt(first);
    expect(versions).toMatchObject([{ value: { percent: 2 } }, { revision: 2 }, { value: { percent: 1 } }]);

    await Promise.all(cluster.nodes.map((node) => node.stop('SIGKILL')));
    await rm(replaced.dataDir, { recursive: true });
    for (const node of cluster.nodes) {
      node.start(...(node === replaced ? ['-join', first.addresses.http, '-replace'] : []));
    }
    await Promise.all(cluster.nodes.map((node) => node.ready()));

    expect(await Promise.all(cluster.nodes.map(versionsAt))).toEqual([versions, versions, versions]);
    expect(new Set(await cluster.settledChecksums()).size).toBe(1);
    expect(await (await fetch(`${replaced.url}/metrics`)).text()).toMatch(/^raftdb_version_bytes 1580$/m);
  });
});
