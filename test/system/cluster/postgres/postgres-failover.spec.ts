import { renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { PostgresServer } from '../../../support/postgres/postgres-server.js';
import { copyData } from '../../../support/postgres/postgres-standby.js';
import { read } from '../../../support/http/http-client.js';
import { raftd } from '../../../support/cluster/node-process.js';
import type { NodeProcess } from '../../../support/cluster/node-process.js';
import { describeIf } from '../../../support/optional.js';
import { canStartPostgres } from '../../../support/postgres/postgres.js';
import { ProcessCluster } from '../../../support/cluster/process-cluster.js';
import { temporaryFolder } from '../../../support/temporary-folder.js';

const refusal = /Postgres has lost acknowledged writes .* lagging standby .* replace this node.* raftd recover/;

describeIf(canStartPostgres())('after a failover to a standby that lacks acknowledged writes', () => {
  let folder: string;
  let server: PostgresServer;
  let cluster: ProcessCluster;

  const onPostgres = (): Record<string, string> => ({
    RAFTDB_STORAGE: 'postgres',
    RAFTDB_POSTGRES_URL: server.url,
    RAFTDB_POSTGRES_WEAK_DURABILITY: 'accept',
  });

  /** Writes `early`, which the standby receives, and `late`, which it does not. @returns The revision of `late`. */
  async function loseLastWrite(): Promise<number> {
    const first = cluster.node('node01');
    const put = async (key: string): Promise<void> => {
      expect((await first.json(`/key/${key}`, { method: 'PUT', body: '1' })).status).toBe(200);
      await cluster.settledChecksums();
    };
    await put('early');
    const standby = join(folder, 'standby');
    await copyData(server, standby);
    await put('late');
    // A node may apply an entry before it has stored it.
    const { revision, appliedIndex } = await cluster.view(first);
    await Promise.all(cluster.nodes.map((node) => node.until(() => hasStored(node, appliedIndex), 'up to date')));
    await server.crash();
    renameSync(join(folder, 'data'), join(folder, 'primary'));
    renameSync(standby, join(folder, 'data'));
    await server.resume();
    return revision;
  }

  async function hasStored(node: NodeProcess, index: number): Promise<boolean> {
    const schema = `raftdb_${node.id}`;
    const isOnPostgres = (await server.query('SELECT 1 FROM pg_namespace WHERE nspname = $1', [schema])).length > 0;
    return (
      !isOnPostgres || (await server.query(`SELECT 1 FROM ${schema}.log_batch WHERE last_index >= ${index}`)).length > 0
    );
  }

  async function expectLastingRefusal(node: NodeProcess): Promise<void> {
    expect(await node.exited()).toBe(5);
    node.start();
    await expect(node.ready()).rejects.toThrow('is not ready');
    expect([await node.exited(), node.output]).toEqual([5, expect.stringMatching(refusal)]);
  }

  async function rejoin(node: NodeProcess, ...flags: readonly string[]): Promise<void> {
    await server.query(`ALTER SCHEMA raftdb_${node.id} RENAME TO damaged_${node.id}`);
    node.start('-join', cluster.node('node01').addresses.http, ...flags);
    await node.ready();
  }

  beforeEach(async () => {
    folder = temporaryFolder();
    // Only processes crash here, and syncing each copy of the server would take most of the time.
    server = await PostgresServer.start({ folder, settings: ['fsync=off'] });
  });

  afterEach(async () => {
    await cluster.destroy();
    await server.stop();
  });

  it('one node refuses to start until it is replaced, and nothing is lost', async () => {
    cluster = await ProcessCluster.start(3, [], { env: (id) => (id === 'node03' ? onPostgres() : {}) });
    const affected = cluster.node('node03');
    await loseLastWrite();
    await expectLastingRefusal(affected);

    await rejoin(affected, '-replace');

    expect(await read(affected, 'late', 'consistent')).toBe(1);
  });

  it('all nodes refuse to start until one is recovered, and no revision is used twice', async () => {
    cluster = await ProcessCluster.start(2, [], { env: onPostgres });
    const [kept, other] = [cluster.node('node01'), cluster.node('node02')];
    const lostRevision = await loseLastWrite();
    await Promise.all(cluster.nodes.map(expectLastingRefusal));

    expect(await raftd(['recover', '--keep', `node01=${kept.addresses.http}`], onPostgres())).toMatchObject({
      code: 0,
    });
    kept.start();
    await kept.ready();
    await rejoin(other);

    expect(await read(other, 'early', 'consistent')).toBe(1);
    expect((await cluster.view(other)).revision).toBeGreaterThan(lostRevision);
  });

  it('a node whose schema is dropped under it does not start empty', async () => {
    cluster = await ProcessCluster.start(1, [], { env: onPostgres });
    const node = cluster.node('node01');
    expect((await node.json('/key/a', { method: 'PUT', body: '1' })).status).toBe(200);
    await server.query('DROP SCHEMA raftdb_node01 CASCADE');
    await node.json('/key/b', { method: 'PUT', body: '1' }).catch(() => undefined);
    await expectLastingRefusal(node);
  });

  it('a node starts again on the former primary', async () => {
    cluster = await ProcessCluster.start(1, [], { env: onPostgres });
    const node = cluster.node('node01');
    await loseLastWrite();
    await expectLastingRefusal(node);

    await server.crash();
    rmSync(join(folder, 'data'), { recursive: true });
    renameSync(join(folder, 'primary'), join(folder, 'data'));
    await server.resume();
    node.start();
    await node.ready();

    expect(await read(node, 'late', 'consistent')).toBe(1);
  });
});
