import { afterAll, beforeAll, expect, it } from '@jest/globals';
import type { NodeProcess } from '../../support/cluster/node-process.js';
import { ProcessCluster, quickBootstrap } from '../../support/cluster/process-cluster.js';
import { read } from '../../support/http/http-client.js';
import { describeIf } from '../../support/optional.js';
import { PostgresServer } from '../../support/postgres/postgres-server.js';
import { canStartPostgres } from '../../support/postgres/postgres.js';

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

  it('backs off from a server that accepts its sessions but fails every write', async () => {
    await server.query(
      'CREATE FUNCTION fail() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN RAISE internal_error; END$$;' +
        'CREATE TRIGGER fail BEFORE INSERT ON raftdb_node01.log_batch EXECUTE FUNCTION fail()',
    );
    expect(await put('a')).not.toBe(200);
    const pausesMs = (): number[] => [...node.output.matchAll(/is back after (\d+) ms/g)].map(([, ms]) => Number(ms));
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
