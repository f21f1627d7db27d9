import { chmod, chown, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PgBouncer } from '../../../support/postgres/pgbouncer.js';
import { serverUser } from '../../../support/postgres/postgres-program.js';
import { PostgresServer } from '../../../support/postgres/postgres-server.js';
import { PostgresStandby } from '../../../support/postgres/postgres-standby.js';
import { SmallDisks } from '../../../support/storage/small-disks.js';
import { hostOf } from '../site/certificates.js';
import type { Certificates } from '../site/certificates.js';

/** Holds the primary and the standby with room to spare, so that only a fault fills it. */
const diskMib = 1536;

/** Without recycling, a full disk also stops the write-ahead log, which ends the server. */
const settings = ['autovacuum_naptime=5', 'max_wal_size=64MB', 'wal_keep_size=96MB', 'wal_recycle=off'];

/** The Postgres of a run: a primary with TLS, its synchronous standby and a pooler, on a disk that can be filled. */
export class ChaosDatabase {
  private constructor(
    readonly server: PostgresServer,
    readonly standby: PostgresStandby,
    /** Null if PgBouncer is not installed. */
    readonly pooler: PgBouncer | null,
    /** Empty if this machine allows no mounts. */
    readonly disks: SmallDisks,
    private readonly caFile: string,
  ) {}

  /** @param logFolder - Receives the logs of both servers. */
  static async start(logFolder: string, certificates: Certificates): Promise<ChaosDatabase> {
    // The server runs as another user, to whom the folder of the run is closed.
    const folder = await mkdtemp(join(tmpdir(), 'raftdb-chaos-postgres-'));
    const disks = new SmallDisks();
    await disks.mount(folder, diskMib);
    await chmod(folder, 0o755);
    const { cert, key } = await certificates.issue('postgres');
    const [certFile, keyFile] = await Promise.all([
      writeTlsFile(folder, 'crt', cert),
      writeTlsFile(folder, 'key', key),
    ]);
    const all = [...settings, `ssl_cert_file=${certFile}`, `ssl_key_file=${keyFile}`];
    const server = await PostgresServer.start({ folder, settings: all, logFile: join(logFolder, 'postgres.log') });
    await server.reload({ ssl: 'on' });
    const standby = await PostgresStandby.start(server, { settings: all, logFile: join(logFolder, 'standby.log') });
    const pooler = await startPooler(server, [
      `client_tls_cert_file = ${certFile}`,
      `client_tls_key_file = ${keyFile}`,
    ]);
    return new ChaosDatabase(server, standby, pooler, disks, certificates.caFile);
  }

  /**
   * The settings of the node with this index. Every other node uses the pooler. A start may fall into the longest absence
   * of the server or its name, so only the URL can give the second and third node a statement timeout that a fault exceeds.
   */
  variablesFor(index: number): Record<string, string> {
    const url = new URL((index % 2 === 0 ? this.pooler?.url : undefined) ?? this.server.url);
    url.hostname = hostOf('postgres');
    url.search = new URLSearchParams({
      sslmode: 'verify-full',
      sslrootcert: this.caFile,
      ...([1, 2].includes(index) && { query_timeout: '4000' }),
    }).toString();
    return { RAFTDB_STORAGE: 'postgres', RAFTDB_POSTGRES_URL: url.href, RAFTDB_POSTGRES_TIMEOUT_MS: '600000' };
  }

  /** One line for the log of the run. */
  async describe(): Promise<string> {
    const [{ server_version: version } = {}] = await this.server.query('SHOW server_version');
    const pooler = this.pooler === null ? 'without a pooler: PgBouncer is missing' : 'PgBouncer';
    const disk = this.disks.count === 0 ? '; its disk cannot be filled here: mounting is not allowed' : '';
    return `Postgres ${String(version)}: TLS, a synchronous standby, ${pooler}${disk}`;
  }

  async stop(): Promise<void> {
    await this.pooler?.stop();
    await this.standby.stop();
    await this.server.crash();
    await this.disks.unmount();
    await rm(this.server.folder, { recursive: true, force: true });
  }
}

async function writeTlsFile(folder: string, extension: string, text: string): Promise<string> {
  const path = join(folder, `server.${extension}`);
  await writeFile(path, text, { mode: 0o600 });
  const user = serverUser();
  if (user !== null) {
    await chown(path, user.uid, user.gid);
  }
  return path;
}

async function startPooler(server: PostgresServer, tlsFiles: readonly string[]): Promise<PgBouncer | null> {
  const own = ['pool_mode = session', 'server_login_retry = 1', 'client_tls_sslmode = require'];
  try {
    return await PgBouncer.start(server.url, [...own, ...tlsFiles]);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') {
      return null;
    }
    throw error;
  }
}
