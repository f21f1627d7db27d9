import { asyncStandbyWarning } from '../../shared/rules/async-standby.js';
import { StorageError } from '../errors/storage.errors.js';
import type { PostgresSession } from './postgres-session.js';
import { awaitsStandbys, replicationColumns, standbysOf } from './standbys.js';
import type { Replication, Standbys } from './standbys.js';

/** Oldest major version of the server that is tested. */
const oldestMajor = 13;

/** A check fails after this time, so that a node that is cut off leaves the cluster before the server frees its locks. */
const responseMsMax = 30_000;

interface ServerState extends Replication {
  readonly major: number;
  readonly isStandby: boolean;
  /** Those of `fsync` and `full_page_writes` that are off. */
  readonly disabled: readonly string[];
  /** Tables that a crash would empty. */
  readonly unlogged: readonly string[];
  /** The `synchronous_commit` that a new session would get. */
  readonly commitLevel: string;
  readonly retriesSync: boolean;
}

const stateQuery = `SELECT
  current_setting('server_version_num')::int / 10000 AS major,
  pg_is_in_recovery() AS "isStandby",
  array(SELECT name FROM unnest('{fsync,full_page_writes}'::text[]) name WHERE current_setting(name) = 'off') AS disabled,
  array(SELECT relname::text FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
    WHERE nspname = $1 AND relname = ANY($2::name[]) AND relpersistence = 'u' ORDER BY 1) AS unlogged,
  (SELECT reset_val FROM pg_settings WHERE name = 'synchronous_commit') AS "commitLevel",
  ${replicationColumns},
  current_setting('data_sync_retry', true) IS NOT DISTINCT FROM 'on' AS "retriesSync"`;

interface Rules {
  readonly schema: string;
  readonly timeoutMs: number;
  /** Whether a server that could lose commits is accepted, with a warning. */
  readonly acceptsWeak: boolean;
  readonly acceptsAsyncStandby?: boolean;
}

/** Decides whether a server keeps the commits of one process. It warns once of each risk that it accepts. */
export class DurabilityCheck {
  /** As of the latest check. */
  standbys: Standbys = 'none';
  private tableNames: readonly string[] = [];
  private hadStandbys = false;
  private warnings: readonly string[] = [];

  constructor(
    private readonly rules: Rules,
    private readonly warn: (message: string) => void,
  ) {}

  /** Whether a start would be refused for the standbys. */
  get hasAsyncStandby(): boolean {
    return this.standbys === 'asynchronous' && this.rules.acceptsAsyncStandby !== true;
  }

  /**
   * Checks the server of new sessions, and fixes the level of their commits, which would otherwise follow every reload of
   * the server's settings.
   *
   * @returns The settings and tables by which commits could be lost, unless those are accepted.
   * @throws StorageError if the server is too old or a standby.
   */
  async admit(sessions: readonly PostgresSession[]): Promise<readonly string[]> {
    this.tableNames = sessions.flatMap(({ dataSource }) => dataSource.entityMetadatas).map((each) => each.tableName);
    const weak = new Set<string>();
    for (const session of sessions) {
      const server = await this.read(session);
      await session.fixCommitLevel(this.commitLevelFor(server));
      [...weakStorage(server), ...weakCommits(server)].forEach((each) => weak.add(each));
    }
    return this.rules.acceptsWeak ? [] : [...weak];
  }

  /** @throws StorageError, an outage, if the server could now lose the commits of a session that was admitted. */
  async recheck(session: PostgresSession): Promise<void> {
    const weak = weakStorage(await this.read(session));
    if (weak.length > 0 && !this.rules.acceptsWeak) {
      throw weakServer(weak, { isOutage: true });
    }
  }

  /** Reads the state of the server, and logs the warnings that are new. */
  private async read(session: PostgresSession): Promise<ServerState> {
    const { schema, timeoutMs } = this.rules;
    const timeout = { query_timeout: Math.min(timeoutMs, responseMsMax) };
    const [server] = await session.query<ServerState>({ text: stateQuery, ...timeout }, [schema, this.tableNames]);
    if (server === undefined || server.major < oldestMajor) {
      throw new StorageError('UNUSABLE', `the Postgres server is too old; version ${oldestMajor} or later is needed`);
    }
    if (server.isStandby) {
      throw new StorageError('DISCONNECTED', 'the Postgres server is a standby, which takes no writes');
    }
    this.standbys = standbysOf(server);
    const warnings = this.warningsOf(server, session);
    for (const warning of warnings.filter((each) => !this.warnings.includes(each))) {
      this.warn(warning);
    }
    this.warnings = warnings;
    this.hadStandbys ||= awaitsStandbys(server);
    return server;
  }

  private warningsOf(server: ServerState, { isOwner }: PostgresSession): string[] {
    const warnings: string[] = [];
    const weak = [...weakStorage(server), ...weakCommits(server)];
    if (this.rules.acceptsWeak && weak.length > 0) {
      warnings.push(`the Postgres server could lose commits in a crash (${weak.join(', ')})`);
    } else if (isOwner && weak.length > 0 && weakStorage(server).length === 0) {
      warnings.push(
        `the Postgres server has ${weak.join()}; this node's commits stay durable, but it cannot reconnect or restart`,
      );
    }
    if (server.retriesSync) {
      warnings.push(
        'the Postgres server repeats a failed sync (data_sync_retry=on), which loses commits on most systems',
      );
    }
    // A start is refused instead, and a reconnect does not repeat the warning.
    if (this.hasAsyncStandby && (isOwner || this.warnings.includes(asyncStandbyWarning))) {
      warnings.push(asyncStandbyWarning);
    } else if (this.hadStandbys && !awaitsStandbys(server)) {
      // This is not refused, because a promoted standby has no standby of its own.
      warnings.push('the Postgres server no longer has synchronous_standby_names, so a failover could lose writes');
    }
    return warnings;
  }

  /** `on` equals `local` until there are standbys. A session with accepted weak commits follows the server (null). */
  private commitLevelFor(server: ServerState): string | null {
    if (this.rules.acceptsWeak && weakCommits(server).length > 0) {
      return null;
    }
    return ['off', 'local'].includes(server.commitLevel) ? 'on' : server.commitLevel;
  }
}

/** The error for a server that could lose commits. A running node waits for an administrator, and a starting one exits. */
export function weakServer(weak: readonly string[], options: { readonly isOutage: boolean }): StorageError {
  return new StorageError(
    'UNUSABLE',
    `the Postgres server could lose commits in a crash (${weak.join(', ')}); change that at the server, or start ` +
      'with --postgres-weak-durability accept where data may be lost',
    options,
  );
}

/** What no session can override. */
function weakStorage({ disabled, unlogged }: ServerState): string[] {
  return [...disabled.map((name) => `${name}=off`), ...unlogged.map((table) => `${table} is UNLOGGED`)];
}

/** With `local` a commit does not wait for the synchronous standbys: one that takes over would lack commits. */
function weakCommits(server: ServerState): string[] {
  const { commitLevel } = server;
  if (commitLevel === 'local' && awaitsStandbys(server)) {
    return ['synchronous_commit=local beside synchronous_standby_names'];
  }
  return commitLevel === 'off' ? ['synchronous_commit=off'] : [];
}
