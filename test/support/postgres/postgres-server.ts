import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import pg from 'pg';
import { until } from '../eventually.js';
import { freePorts } from '../ports.js';
import { PostgresProcess } from './postgres-process.js';

const user = 'raftdb';
const password = 'raftdb-test';
const database = 'postgres';

/** How a server is started. */
export interface ServerOptions {
  /** Settings of the server, as `name=value`; a server of one's own is started for them. */
  readonly settings?: readonly string[];
  /** Where its data stay; without one they are removed at the end. */
  readonly folder?: string;
  /** Receives the log of the server. */
  readonly logFile?: string;
}

/** A Postgres server on this machine for tests and trials, or the one that RAFTDB_TEST_POSTGRES_URL names. */
export class PostgresServer {
  /** Ends the sessions of others, which tests do often: it stays open for that. */
  private operator: Promise<pg.Client> | null = null;

  private constructor(
    readonly url: string,
    private readonly process: PostgresProcess | null,
    /** Its data are in the subfolder `data`. */
    readonly folder: string,
    private readonly isTemporary: boolean,
  ) {}

  static async start(options: ServerOptions = {}): Promise<PostgresServer> {
    const given = process.env.RAFTDB_TEST_POSTGRES_URL;
    if (given !== undefined && options.settings === undefined && options.folder === undefined) {
      return new PostgresServer(given, null, '', false);
    }
    const [port = 0] = await freePorts(1);
    const folder = options.folder ?? mkdtempSync(join(tmpdir(), 'raftdb-postgres-'));
    mkdirSync(folder, { recursive: true });
    const settings = options.settings ?? [];
    const server = new PostgresProcess({ folder, port, user, password, settings, logFile: options.logFile });
    await server.start();
    const url = `postgres://${user}:${password}@127.0.0.1:${port}/${database}`;
    return new PostgresServer(url, server, folder, options.folder === undefined);
  }

  /** Stops the server, as its operator would; {@link PostgresServer.resume} starts it again on the same data. */
  async pause(): Promise<void> {
    await this.endOperator();
    await this.own().stop();
  }

  /** Stops the server as a crash does: what it was doing is lost, its next start recovers from its log. */
  async crash(): Promise<void> {
    await this.endOperator();
    await this.own().stop('SIGQUIT');
  }

  async resume(): Promise<void> {
    await this.own().start();
  }

  /** Runs statements as the owner of everything. */
  async query(sql: string, values: unknown[] = []): Promise<readonly Record<string, unknown>[]> {
    const client = await this.connect();
    try {
      const { rows } = await client.query<Record<string, unknown>>(sql, values);
      return rows;
    } finally {
      await client.end();
    }
  }

  /** A session of the owner of everything, which the caller ends. */
  async connect(): Promise<pg.Client> {
    const client = new pg.Client({ connectionString: this.url, options: '-c statement_timeout=0' });
    // The server may go away while nothing is asked; the next question tells.
    client.on('error', () => undefined);
    await client.connect();
    return client;
  }

  /** Changes settings of the whole server, and reloads them. Null restores the default. */
  async reload(settings: Readonly<Record<string, string | null>>): Promise<void> {
    for (const [name, value] of Object.entries(settings)) {
      await this.query(`ALTER SYSTEM SET ${name} = ${value === null ? 'DEFAULT' : pg.escapeLiteral(value)}`);
    }
    const loadTime = async (): Promise<unknown> =>
      (await this.query('SELECT pg_conf_load_time()::text AS time'))[0]?.time;
    const before = await loadTime();
    await this.query('SELECT pg_reload_conf()');
    await until(async () => (await loadTime()) !== before);
  }

  /** Cancels the running statements of nodes. @returns How many it has found. */
  async cancelStatements(condition = "state = 'active'"): Promise<number> {
    const operator = await this.operate();
    const { rows } = await operator.query(
      `SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE starts_with(application_name, 'raftd ') AND ${condition}`,
    );
    return rows.length;
  }

  /** Makes a database where there is none of that name. @returns Its address. */
  async database(name: string): Promise<string> {
    const found = await this.query('SELECT 1 FROM pg_database WHERE datname = $1', [name]);
    if (found.length === 0) {
      await this.query(`CREATE DATABASE "${name}"`);
    }
    const url = new URL(this.url);
    url.pathname = `/${name}`;
    return url.href;
  }

  /**
   * Ends the sessions of a node, and waits until they are gone. The server is asked again and again: its own wait looks
   * only every 100 ms, for one session after the other.
   */
  async endSessions(schema: string): Promise<void> {
    const operator = await this.operate();
    const { rows } = await operator.query<{ readonly pid: number }>(
      'SELECT pid, pg_terminate_backend(pid) FROM pg_stat_activity WHERE starts_with(application_name, $1)',
      [`raftd ${schema} `],
    );
    const ids = rows.map(({ pid }) => pid);
    let left: number | null;
    do {
      ({ rowCount: left } = await operator.query('SELECT 1 FROM pg_stat_activity WHERE pid = ANY($1::int[])', [ids]));
    } while (left !== 0);
  }

  async dropSchema(schema: string): Promise<void> {
    await this.query(`DROP SCHEMA IF EXISTS "${schema}" CASCADE`);
  }

  async stop(): Promise<void> {
    await this.endOperator();
    await this.process?.stop();
    if (this.isTemporary) {
      rmSync(this.folder, { recursive: true, force: true });
    }
  }

  private operate(): Promise<pg.Client> {
    this.operator ??= this.connect().then(
      (client) =>
        client.once('end', () => {
          this.operator = null;
        }),
      (error: unknown) => {
        this.operator = null;
        throw error;
      },
    );
    return this.operator;
  }

  private async endOperator(): Promise<void> {
    await this.operator?.then((client) => client.end()).catch(() => undefined);
  }

  private own(): PostgresProcess {
    if (this.process === null) {
      throw new Error('the server of RAFTDB_TEST_POSTGRES_URL is not ours to stop');
    }
    return this.process;
  }
}
