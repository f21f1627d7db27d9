import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import type { NodeProcess } from '../../support/cluster/node-process.js';
import { ProcessCluster, quickBootstrap } from '../../support/cluster/process-cluster.js';
import { hangFile } from '../../support/hung-file.js';
import { PostgresServer } from '../../support/postgres/postgres-server.js';
import { describeWithPostgres } from '../../support/postgres/postgres.js';
import { endOf, startIn } from '../../support/raftctl.js';

describeWithPostgres('a node with a password file', () => {
  const folder = mkdtempSync(join(tmpdir(), 'raftdb-password-'));
  const file = join(folder, 'password');
  let server: PostgresServer;
  let cluster: ProcessCluster;
  let node: NodeProcess;

  beforeAll(async () => {
    server = await PostgresServer.start({ settings: [] });
    const url = Object.assign(new URL(server.url), { username: 'rotated', password: '' });
    await server.query("CREATE ROLE rotated LOGIN PASSWORD 'secret-1'");
    await server.query(`GRANT CREATE ON DATABASE ${url.pathname.slice(1)} TO rotated`);
    writeFileSync(file, 'secret-1');
    cluster = await ProcessCluster.start(1, [
      ...quickBootstrap,
      '--storage=postgres',
      `--postgres-url=${url.href}`,
      `--postgres-password-file=${file}`,
    ]);
    node = cluster.node('node01');
  });

  afterAll(async () => {
    await cluster.destroy();
    await server.stop();
    rmSync(folder, { recursive: true });
  });

  /** Ends the node's sessions. @returns The status of a write after it has reconnected. */
  async function reconnect(meanwhile?: () => Promise<void>): Promise<number> {
    const { length } = node.output;
    await server.endSessions('raftdb_node01');
    await meanwhile?.();
    await node.until(() => Promise.resolve(node.output.includes('the storage is back', length)), 'reconnected');
    await node.ready();
    return (await node.json('/key/a', { method: 'PUT', body: '1' })).status;
  }

  it('reconnects with a rotated password', async () => {
    await server.query("ALTER ROLE rotated PASSWORD 'secret-2'");
    writeFileSync(file, '\uFEFFsecret-2\r\n');
    expect(await reconnect()).toBe(200);
  });

  it('keeps the latest password while the file is missing', async () => {
    rmSync(file);
    expect(await reconnect()).toBe(200);
  });

  it('waits for a file that is updated late or hangs, and names it', async () => {
    writeFileSync(file, 'secret-2');
    await server.query("ALTER ROLE rotated PASSWORD 'secret-3'");
    const status = await reconnect(async () => {
      await node.says(`the password in ${file}`);
      const release = hangFile(file);
      await node.says(`${file} has not responded`);
      const { out } = await endOf(startIn(folder, ['status', '--endpoints', node.url], {}));
      expect(out).toMatch(/password authentication failed.*password has not responded/);
      release('secret-3');
    });
    expect(status).toBe(200);
    expect(node.output).not.toContain('secret-');
  });

  it('exits if the password is wrong at its start', async () => {
    await node.stop('SIGTERM');
    writeFileSync(file, 'wrong');
    node.start();
    expect(await node.exited()).toBe(3);
  });
});
