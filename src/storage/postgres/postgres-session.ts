import type { ClientBase } from 'pg';
import type { HardState } from '../../raft/index.js';
import { StorageError } from '../errors/storage.errors.js';
import type { EntryBatch } from '../sql/batch-codec.js';
import { batchColumns, batchValues, hardStateColumns, hardStateValues, replaceHardState } from '../sql/log-rows.js';
import { SqlSession } from '../sql/sql-session.js';

/** Oldest major version of the server that is tested. */
const oldestMajor = 13;

/** The process that owns a schema, as one of its sessions knows it. */
interface Owner {
  /** Raised by each start, so that late statements of a former owner do not match. */
  readonly epoch: number;
  /** Id of the server process of this session. A pooler could put another process behind the same connection. */
  readonly backendId: number;
}

/** Locks the owner until the transaction ends: a process that raises the epoch waits for that. */
const selectOwner = 'SELECT id FROM store_owner WHERE id = 1 AND epoch = $1 AND pg_backend_pid() = $2 FOR SHARE';

const state = (first: number): string =>
  `state AS (INSERT INTO hard_state (${hardStateColumns}) ` +
  `SELECT 1, $${first}::bigint, $${first + 1}::text, $${first + 2}::bigint, $${first + 3}::bigint FROM owner ` +
  `${replaceHardState})`;

const batch = (first: number): string =>
  `batch AS (INSERT INTO log_batch (${batchColumns}) ` +
  `SELECT ${Array.from({ length: 7 }, (_, place) => `$${first + place}::bigint`).join(', ')}, ` +
  `$${first + 7}::bytea FROM owner)`;

const statement = (...parts: readonly string[]): string =>
  `WITH ${[`owner AS MATERIALIZED (${selectOwner})`, ...parts].join(', ')} SELECT count(*)::int AS owners FROM owner`;

const inserts = {
  both: statement(state(3), batch(7)),
  state: statement(state(3)),
  batch: statement(batch(3)),
} as const;

/** If one of these settings is off, a crash could lose commits. */
const durableSettings = ['fsync', 'full_page_writes', 'synchronous_commit'] as const;

type ServerState = {
  readonly version: string;
  readonly isStandby: boolean;
  readonly standbys: string | null;
  readonly retriesSync: string | null;
} & Readonly<Record<(typeof durableSettings)[number], string>>;

const serverQuery =
  `SELECT current_setting('server_version_num') AS version, pg_is_in_recovery() AS "isStandby", ` +
  `current_setting('synchronous_standby_names', true) AS standbys, current_setting('data_sync_retry', true) AS "retriesSync", ` +
  durableSettings.map((name) => `current_setting('${name}') AS ${name}`).join(', ');

/** A session on a Postgres server. It holds a lock of the schema, so there is only one writer. */
export class PostgresSession extends SqlSession<ClientBase> {
  private owner: Owner | null = null;

  /** Id of the server process of this session. */
  async backendId(): Promise<number> {
    const { rows } = await this.connection.query<{ readonly id: number }>('SELECT pg_backend_pid() AS id');
    return rows[0]?.id ?? 0;
  }

  /** From now on the session writes as the owner of the schema in `epoch`. */
  async own(epoch: number): Promise<void> {
    this.owner = { epoch, backendId: await this.backendId() };
  }

  /**
   * @param acceptsWeak - Whether a server that could lose commits is accepted, with a warning.
   * @throws StorageError UNUSABLE if a committed transaction could be lost in a crash.
   */
  async requireDurable(acceptsWeak: boolean, warn: (message: string) => void): Promise<void> {
    const [server] = (await this.connection.query<ServerState>(serverQuery)).rows;
    if (server === undefined || Math.floor(Number(server.version) / 10_000) < oldestMajor) {
      throw new StorageError('UNUSABLE', `the Postgres server is too old; version ${oldestMajor} or later is needed`);
    }
    if (server.isStandby) {
      throw new StorageError('DISCONNECTED', 'the Postgres server is a standby, which takes no writes');
    }
    if (server.retriesSync === 'on') {
      warn('the Postgres server repeats a failed sync (data_sync_retry=on), which loses commits on most systems');
    }
    const weak = weakSettings(server);
    if (weak.length === 0) {
      return;
    }
    const message = `the Postgres server could lose commits in a crash (${weak.join(', ')})`;
    if (!acceptsWeak) {
      throw new StorageError(
        'UNUSABLE',
        `${message}; set them to on, or start with --postgres-weak-durability accept where data may be lost`,
      );
    }
    warn(message);
  }

  /** The default is that of the server, which {@link requireDurable} has checked. */
  async setDurable(durable: boolean): Promise<void> {
    await this.connection.query(durable ? 'SET synchronous_commit TO DEFAULT' : 'SET synchronous_commit = off');
  }

  async insert(entries: EntryBatch | null, hardState: HardState | null): Promise<void> {
    if (entries === null && hardState === null) {
      return;
    }
    const form = entries === null ? 'state' : hardState === null ? 'batch' : 'both';
    const values = this.ownerValues();
    if (hardState !== null) {
      values.push(...hardStateValues(hardState));
    }
    if (entries !== null) {
      values.push(...batchValues(entries));
    }
    // The server parses and plans a named statement once. TypeORM's runner gives no names.
    const named = { name: `raftdb_${form}`, text: inserts[form], values };
    const { rows } = await this.connection.query<{ readonly owners: number }>(named);
    requireOne(rows[0]?.owners);
  }

  protected async begin(): Promise<void> {
    await this.connection.query('BEGIN');
    requireOne((await this.connection.query(selectOwner, this.ownerValues())).rows.length);
  }

  private ownerValues(): unknown[] {
    if (this.owner === null) {
      throw new StorageError('CLOSED', 'the schema is not owned yet');
    }
    return [this.owner.epoch, this.owner.backendId];
  }
}

/** With `local` a commit does not wait for the synchronous standbys: one that takes over would lack commits. */
function weakSettings(server: ServerState): readonly string[] {
  const weak = durableSettings.filter((name) => server[name] === 'off').map((name) => `${name}=off`);
  return server.synchronous_commit === 'local' && (server.standbys ?? '').trim() !== ''
    ? [...weak, 'synchronous_commit=local beside synchronous_standby_names']
    : weak;
}

function requireOne(owners: number | undefined): void {
  if (owners !== 1) {
    throw takenOver();
  }
}

/** The error of a process that is no longer the owner of its schema. */
export function takenOver(): StorageError {
  return new StorageError('LOCKED', 'another process has taken over the schema of this node: nothing was written');
}
