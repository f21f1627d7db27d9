import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { PostgresProcess } from '../../../support/postgres/postgres-process.js';
import { linkTrial, Machine } from '../../../support/cluster/linked-machines.js';
import { NodeProcess } from '../../../support/cluster/node-process.js';
import { describeIf, hasProgram, mayRun } from '../../../support/optional.js';
import { canStartPostgres } from '../../../support/postgres/postgres.js';
import { temporaryFolder } from '../../../support/temporary-folder.js';

/** By default the server probes every second, and the node derives `tcp_user_timeout` from that. */
const hasDefaultTimeouts = process.env.RAFTDB_TEST_DEFAULT_KEEPALIVES !== undefined;
const probes = hasDefaultTimeouts ? [] : ['tcp_keepalives_idle=1', 'tcp_keepalives_interval=1'];
const takeoverMsMax = hasDefaultTimeouts ? 120_000 : 40_000;
const ready = 'ready: requests are answered';

const mayLinkMachines = hasProgram('ip', ['-V']) && mayRun('unshare', linkTrial);

describeIf(canStartPostgres() && mayLinkMachines)('a node on Postgres whose machine vanishes', () => {
  let folder: string;
  let database: Machine;
  let vanishing: Machine;
  let server: PostgresProcess;
  let former: NodeProcess;
  let successor: NodeProcess;

  function nodeOn(machine: Machine): NodeProcess {
    return new NodeProcess({ id: 'n1', http: '127.0.0.1:8091', raft: '127.0.0.1:8089', folder }, [], machine.launcher, {
      RAFTDB_STORAGE: 'postgres',
      RAFTDB_POSTGRES_URL: `postgres://raftdb@${database.address}/postgres?sslmode=disable`,
      RAFTDB_POSTGRES_TIMEOUT_MS: '3000',
    });
  }

  /** @returns The HTTP status; `000` without a response. */
  async function statusOf(machine: Machine, method: 'GET' | 'PUT', key: string): Promise<string> {
    const request = ['-X', method, ...(method === 'PUT' ? ['-d', '1'] : []), `127.0.0.1:8091/key/${key}`];
    const quiet = ['-s', '--noproxy', '*', '-o', '/dev/null', '-w', '%{http_code}'];
    return machine.run('curl', ...quiet, ...request).catch(() => '000');
  }

  /** Restarts the successor as its supervisor would, for as long as the schema is locked. */
  async function startSuccessor(): Promise<void> {
    const deadline = performance.now() + takeoverMsMax;
    for (;;) {
      successor.start();
      const isReady = await successor.says(ready).then(
        () => true,
        () => false,
      );
      expect(performance.now()).toBeLessThan(deadline);
      if (isReady) {
        return;
      }
      expect(await successor.exited()).toBe(3);
    }
  }

  beforeEach(async () => {
    folder = temporaryFolder();
    [database, vanishing] = await Machine.pair();
    const access = join(folder, 'pg_hba.conf');
    writeFileSync(access, 'host all all samenet trust\n');
    const settings = [`listen_addresses=${database.address}`, `hba_file=${access}`, ...probes];
    const { launcher } = database;
    server = new PostgresProcess({ folder, port: 5432, user: 'raftdb', password: 'unused', settings, launcher });
    await server.start();
    [former, successor] = [nodeOn(vanishing), nodeOn(database)];
  });

  afterEach(async () => {
    await Promise.all([former.stop('SIGKILL'), successor.stop('SIGKILL')]);
    await server.stop('SIGQUIT');
    database.remove();
    vanishing.remove();
  });

  it('starts elsewhere with its data, and the former process writes nothing when it returns', async () => {
    former.start();
    await former.says(ready);
    expect(await statusOf(vanishing, 'PUT', 'before')).toBe('200');
    successor.start();
    expect(await successor.exited()).toBe(3);
    expect(successor.output).toMatch(/held by backend \d+ \\"raftd raftdb_n1 \w+\\" from 192\.0\.2\.2 since/);

    // One session is idle, and the other has a response that is never acknowledged: TCP times them out differently.
    await database.dropPacketsTo(vanishing);
    const inFlight = statusOf(vanishing, 'PUT', 'in-flight');
    const hasUnacknowledged = async (): Promise<boolean> => /^ESTAB +\d+ +[1-9]/m.test(await database.run('ss', '-tn'));
    await former.until(hasUnacknowledged, 'waiting for a response');
    await vanishing.dropPacketsTo(database);

    await startSuccessor();
    expect(await statusOf(database, 'GET', 'before')).toBe('200');
    expect(await statusOf(database, 'PUT', 'after')).toBe('200');
    expect(await inFlight).not.toBe('200');

    // While the successor restarts, no lock keeps the former process out.
    await successor.stop('SIGTERM');
    await database.deliverPacketsTo(vanishing);
    await vanishing.deliverPacketsTo(database);
    expect(await statusOf(vanishing, 'PUT', 'late')).not.toBe('200');
    expect(await former.exited()).toBe(3);
    expect(former.output).toContain('another process has taken over the schema of this node');

    await startSuccessor();
    expect([await statusOf(database, 'GET', 'after'), await statusOf(database, 'GET', 'late')]).toEqual(['200', '404']);
  });
});
