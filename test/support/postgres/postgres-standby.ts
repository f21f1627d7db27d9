import { execFile } from 'node:child_process';
import { mkdir, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { until } from '../eventually.js';
import { freePorts } from '../ports.js';
import { PostgresProcess } from './postgres-process.js';
import { postgresProgram, serverUser } from './postgres-program.js';
import type { PostgresServer, ServerOptions } from './postgres-server.js';

const run = promisify(execFile);

/** The synchronous standby of a server. While it is away, every commit waits. */
export class PostgresStandby {
  private constructor(
    private readonly primary: PostgresServer,
    private readonly process: PostgresProcess,
    private readonly data: string,
  ) {}

  static async start(
    primary: PostgresServer,
    { settings = [], logFile }: ServerOptions = {},
  ): Promise<PostgresStandby> {
    const folder = join(primary.folder, 'standby');
    await mkdir(folder);
    const [port = 0] = await freePorts(1);
    const following = `primary_conninfo=${primary.url}?application_name=standby`;
    const plan = { folder, port, user: '', password: '', settings: [...settings, following], logFile };
    const standby = new PostgresStandby(primary, new PostgresProcess(plan), join(folder, 'data'));
    await standby.rebuild();
    return standby;
  }

  stop(): Promise<void> {
    return this.process.stop('SIGQUIT');
  }

  /** Starts it, and waits until commits wait for it. */
  async resume(): Promise<void> {
    await this.process.start();
    await until(() => this.isStreaming());
  }

  /** Whether both servers run, and the standby has caught up. */
  async isStreaming(): Promise<boolean> {
    const synchronous = "SELECT 1 FROM pg_stat_replication WHERE sync_state = 'sync' AND state = 'streaming'";
    return (await this.primary.query(synchronous).catch(() => [])).length > 0;
  }

  /** Loses the primary with its data. The standby appears at its address, is promoted, and gets a standby of its own. */
  async failOver(): Promise<void> {
    const primaryData = join(this.primary.folder, 'data');
    await this.primary.crash();
    await this.stop();
    await rm(primaryData, { recursive: true });
    await rename(this.data, primaryData);
    await this.primary.resume();
    // A statement that waits for the promotion holds a snapshot, which can block the replay that it is waiting for.
    await this.primary.query('SELECT pg_promote(wait => false)');
    await until(async () => (await this.primary.query('SELECT 1 WHERE NOT pg_is_in_recovery()')).length > 0);
    await this.rebuild();
  }

  private async rebuild(): Promise<void> {
    await this.primary.reload({ synchronous_standby_names: 'standby' });
    await copyData(this.primary, this.data);
    await writeFile(join(this.data, 'standby.signal'), '');
    await this.resume();
  }
}

/** Makes a copy of a running server's data, on which another server can start. */
export async function copyData({ url }: PostgresServer, folder: string): Promise<void> {
  await run(postgresProgram('pg_basebackup'), ['--dbname', url, '--pgdata', folder, '--checkpoint=fast', '--no-sync']);
  const user = serverUser();
  if (user !== null) {
    await run('chown', ['-R', `${user.uid}:${user.gid}`, folder]);
  }
}
