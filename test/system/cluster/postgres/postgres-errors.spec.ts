import { tmpdir } from 'node:os';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import type { NodeProcess } from '../../../support/cluster/node-process.js';
import { ProcessCluster, quickBootstrap } from '../../../support/cluster/process-cluster.js';
import { read } from '../../../support/http/http-client.js';
import { describeIf } from '../../../support/optional.js';
import { PostgresServer } from '../../../support/postgres/postgres-server.js';
import { canStartPostgres } from '../../../support/postgres/postgres.js';
import { endOf, startIn } from '../../../support/raftctl.js';

describeIf(canStartPostgres())('a node on Postgres', () => {
  let server: PostgresServer;
  let cluster: ProcessCluster;
  let node: NodeProcess;

  beforeAll(async () => {
    server = await PostgresServer.start({ settings: [] });
    const env = () => ({ RAFTDB_STORAGE: 'postgres', RAFTDB_POSTGRES_URL: server.url });
    cluster = await ProcessCluster.start(1, quickBootstrap, { env });
    node = cluster.node('node01');
  });

  afterAll(async () => {
    await cluster.destroy();
    await server.stop();
  });

  const put = async (key: string): Promise<number> =>
    (await node.json(`/key/${key}`, { method: 'PUT', body: '1' })).status;

  function failWrites(condition: string): Promise<unknown> {
    return server.query(
      `CREATE FUNCTION fail() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN RAISE ${condition}; END$$;` +
        'CREATE TRIGGER fail BEFORE INSERT ON raftdb_node01.log_batch EXECUTE FUNCTION fail()',
    );
  }

  it('stays in one outage while the server is full, and serves stale reads', async () => {
    const connects = async (): Promise<number> =>
      Number((await server.query('SELECT epoch FROM raftdb_node01.store_owner'))[0]?.epoch);
    expect(await put('kept')).toBe(200);
    const before = await connects();
    await failWrites('disk_full');
    expect(await put('a')).not.toBe(200);
    await node.until(async () => (await connects()) > before + 3, 'reconnecting');

    expect(node.output).not.toContain('the storage is back');
    expect(await read(node, 'kept', 'stale')).toBe(1);
    const { out } = await endOf(startIn(tmpdir(), ['status', '--endpoints', node.url], {}));
    expect(out).toMatch(/no space is left at the Postgres server[^]*DISK_FULL/);
    expect(out).not.toContain('Delete keys');

    await server.query('DROP FUNCTION fail CASCADE');
    await node.ready();
    expect(await put('a')).toBe(200);
  });

  it('backs off from a server that accepts its sessions but fails every write', async () => {
    const { length } = node.output;
    await failWrites('internal_error');
    expect(await put('a')).not.toBe(200);
    const pausesMs = (): number[] =>
      [...node.output.slice(length).matchAll(/is back after (\d+) ms/g)].map(([, ms]) => Number(ms));
    await node.until(() => Promise.resolve(pausesMs().length >= 7), 'reconnecting');
    expect(Math.max(...pausesMs())).toBeGreaterThan(900);
    expect(node.output).toContain('the Postgres server failed');

    await server.query('DROP FUNCTION fail CASCADE');
    await node.ready();
    expect(await put('a')).toBe(200);
  });

  it('reports fsync=off and serves stale reads, but does not start with it', async () => {
    await server.reload({ fsync: 'off' });
    await node.says('could lose commits in a crash (fsync=off)');
    expect((await node.json('/status')).body).toMatchObject({
      node: { phase: 'recovering', failure: expect.stringContaining('fsync=off') },
    });
    expect([await put('b'), await read(node, 'a', 'stale')]).toEqual([503, 1]);

    await node.stop('SIGTERM');
    node.start();
    expect(await node.exited()).toBe(3);
  });
});
