import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { raftd } from '../../../support/cluster/node-process.js';
import type { NodeProcess } from '../../../support/cluster/node-process.js';
import { ProcessCluster, quickBootstrap } from '../../../support/cluster/process-cluster.js';
import { until } from '../../../support/eventually.js';
import { read, tryPut } from '../../../support/http/http-client.js';
import { describeIf } from '../../../support/optional.js';
import { canStartPostgres } from '../../../support/postgres/postgres.js';
import { postgresProgram } from '../../../support/postgres/postgres-program.js';
import { PostgresServer } from '../../../support/postgres/postgres-server.js';
import { PostgresStandby } from '../../../support/postgres/postgres-standby.js';
import { temporaryFolder } from '../../../support/temporary-folder.js';

describeIf(canStartPostgres())('a node whose server gets an asynchronous standby', () => {
  let server: PostgresServer;
  let standby: PostgresStandby;
  let cluster: ProcessCluster;
  let node: NodeProcess;

  const onPostgres = (): Record<string, string> => ({ RAFTDB_STORAGE: 'postgres', RAFTDB_POSTGRES_URL: server.url });

  const isMarked = async (): Promise<boolean> =>
    (await server.query("SELECT 1 FROM raftdb_node01.snapshot_migrations WHERE name LIKE '%standby%'")).length > 0;

  /** Returns once the standby has the mark. */
  async function becomeAsynchronous(): Promise<void> {
    await server.reload({ synchronous_standby_names: '' });
    await until(isMarked);
    const caughtUp = 'SELECT 1 FROM pg_stat_replication WHERE flush_lsn = pg_current_wal_flush_lsn()';
    await until(async () => (await server.query(caughtUp)).length > 0);
  }

  async function restart(...flags: readonly string[]): Promise<void> {
    await node.stop('SIGKILL');
    node.start(...flags);
  }

  beforeEach(async () => {
    server = await PostgresServer.start({ folder: temporaryFolder() });
    standby = await PostgresStandby.start(server);
    cluster = await ProcessCluster.start(1, quickBootstrap, { env: onPostgres });
    node = cluster.node('node01');
    expect(await tryPut(node, 'early', 'stored')).toBe('acknowledged');
  });

  afterEach(async () => {
    await cluster.destroy();
    await standby.stop();
    await server.stop();
  });

  it('warns and runs on, also after a reconnect, but starts again only if that is accepted', async () => {
    await becomeAsynchronous();
    expect((await node.json('/status')).body).toMatchObject({ warnings: [{ code: 'ASYNC_STANDBY' }] });
    expect(await (await fetch(`${node.url}/metrics`)).text()).toContain('raftdb_storage_async_standby 1');
    await server.query("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name LIKE 'raftdb%'");
    await node.until(async () => (await tryPut(node, 'late', 'stored')) === 'acknowledged', 'reconnected');

    await restart('--postgres-weak-durability', 'accept');
    expect([await node.exited(), node.output]).toEqual([3, expect.stringContaining('--postgres-async-standby accept')]);

    await restart('--postgres-async-standby', 'accept');
    await node.ready();
    expect((await node.json('/status')).body).toMatchObject({ warnings: [] });

    await server.reload({ full_page_writes: 'off' });
    await restart('--postgres-async-standby', 'accept');
    expect([await node.exited(), node.output]).toEqual([3, expect.stringContaining('full_page_writes=off')]);
  });

  it('refuses to start after its promotion, until raftd recover accepts the loss', async () => {
    await becomeAsynchronous();
    await standby.stop();
    expect(await tryPut(node, 'late', 'stored')).toBe('acknowledged');
    await node.stop('SIGKILL');
    await standby.failOver();

    await restart();
    expect([await node.exited(), node.output]).toEqual([
      5,
      expect.stringMatching(/lost acknowledged writes.*raftd recover/),
    ]);

    expect(await raftd(['recover', '--keep', `node01=${node.addresses.http}`], onPostgres())).toMatchObject({
      code: 0,
    });
    await restart();
    await node.ready();
    expect(await read(node, 'early', 'consistent')).toBe('stored');
  });

  it('starts after a promotion that it has seen losing nothing', async () => {
    await becomeAsynchronous();
    await standby.failOver();
    await node.until(async () => (await tryPut(node, 'late', 'stored')) === 'acknowledged', 'reconnected');

    await restart();
    await node.ready();
    expect(await read(node, 'late', 'consistent')).toBe('stored');
  });

  it('starts after a failover once the standby has become synchronous', async () => {
    await becomeAsynchronous();
    await server.reload({ synchronous_standby_names: 'standby' });
    await until(async () => !(await isMarked()));
    expect(await tryPut(node, 'late', 'stored')).toBe('acknowledged');
    await node.stop('SIGKILL');
    await standby.failOver();

    await restart();
    await node.ready();
    expect(await read(node, 'late', 'consistent')).toBe('stored');
  });

  it('takes no program that only copies the WAL for a standby', async () => {
    await node.stop('SIGKILL');
    await standby.stop();
    await server.reload({ synchronous_standby_names: '' });
    const receiver = spawn(postgresProgram('pg_receivewal'), ['-d', server.url, '-D', temporaryFolder(), '--no-loop']);
    try {
      await until(
        async () => (await server.query("SELECT 1 FROM pg_stat_replication WHERE state = 'streaming'")).length > 0,
      );
      await restart();
      await node.ready();
      expect(await isMarked()).toBe(false);
    } finally {
      receiver.kill('SIGKILL');
      await once(receiver, 'exit');
    }
  });
});
