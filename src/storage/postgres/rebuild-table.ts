import { setTimeout as sleep } from 'node:timers/promises';
import type { QueryConfig, QueryResultRow } from 'pg';
import { isFull } from '../../consensus/ports/outage.js';
import { nativeError } from '../errors/classify-error.js';
import { markTimestamps, migrationsTable } from '../sql/marks.js';
import type { DataColumn, SqlSession } from '../sql/sql-session.js';
import { toPostgresError } from './postgres-error.js';

interface Session extends Pick<SqlSession, 'dataSource' | 'run' | 'transaction'> {
  query<Row extends QueryResultRow>(statement: string | QueryConfig, values?: unknown[]): Promise<Row[]>;
}

/** Writes wait as long as a needed node does. Another outlasts the second after which autovacuum gives way by default. */
const lockWaitsMs = { needed: 100, spared: 2000 };

/** The copy of a large table takes longer than any other statement. */
const copyTimeoutMs = 60 * 60_000;

/** Enough for the ordinary transactions of other nodes and applications. */
const readerWait = { polls: 40, pollMs: 50 };

const lockNotAvailable = '55P03';

const causes = {
  lock: 'another session, such as that of a backup, is using the table',
  age: 'an older transaction, such as that of a backup, or a replication slot still needs the deleted rows',
};

/**
 * Copies the table into new files. Unlike a rewrite by ALTER TABLE, VACUUM FULL leaves the rows visible to older transactions,
 * so a `pg_dump` stays whole. It also keeps the deleted rows that they need, and the copy then counts for nothing.
 *
 * @returns See `SqlSession.rebuild`.
 */
export async function rebuildTable(
  session: Session,
  { table, column }: DataColumn,
  isNeeded: boolean,
): Promise<string | null> {
  // VACUUM FULL sets `relfrozenxid` to the oldest transaction for which it has kept rows.
  const selectFile = `SELECT relfilenode::text AS file, age(relfrozenxid) < ${markAge(session)} AS clean FROM pg_class WHERE oid = $1::regclass`;
  const readFile = async (): Promise<{ readonly file?: string; readonly clean?: boolean }> =>
    (await session.query(selectFile, [table]))[0] ?? {};
  try {
    await session.transaction(0, async () => {
      await session.query(`SET LOCAL lock_timeout = ${lockWaitsMs[isNeeded ? 'needed' : 'spared']}`);
      // This rewrites nothing. It discards any statistics of the column, which quote values, and fails where VACUUM only warns.
      await session.query(`ALTER TABLE ${table} ALTER ${column} TYPE bytea`);
    });
    const before = await readFile();
    await session.query('SET statement_timeout = 0');
    await session.query({
      text: `VACUUM (FULL, SKIP_LOCKED) ${table}`,
      ...(isNeeded ? {} : { query_timeout: copyTimeoutMs }),
    });
    await session.query('RESET statement_timeout');
    const { file, clean } = await readFile();
    return file === before.file ? causes.lock : clean === true ? null : causes.age;
  } catch (error) {
    const { code, severity, message } = nativeError(error);
    // An error that the server has not sent may have broken the session.
    if (severity === '') {
      throw error;
    }
    await session.query('RESET statement_timeout');
    if (isFull(toPostgresError(error))) {
      throw error;
    }
    return code === lockNotAvailable ? causes.lock : `Postgres has refused to rebuild the table (${message})`;
  }
}

/** See `SqlSession.awaitReaders`. It saves futile copies; {@link rebuildTable} does not rely on it. */
export async function awaitReaders(session: Session, { table }: DataColumn): Promise<string | null> {
  const text = `SELECT
    EXISTS (SELECT FROM pg_locks l JOIN pg_database d ON d.oid = l.database
      WHERE d.datname = current_database() AND l.relation = $1::regclass AND l.mode = 'AccessShareLock') AS lock,
    EXISTS (SELECT FROM (
      SELECT backend_xid AS id FROM pg_stat_activity
      UNION ALL SELECT backend_xmin FROM pg_stat_activity
        WHERE coalesce(datname = current_database(), true) AND pid NOT IN (SELECT pid FROM pg_stat_progress_vacuum)
      UNION ALL SELECT transaction FROM pg_prepared_xacts
      UNION ALL SELECT xmin FROM pg_replication_slots
    ) AS held WHERE age(id) >= ${markAge(session)}) AS age`;
  for (let polls = 1; ; polls += 1) {
    const [found] = await session.run(() => session.query<Record<keyof typeof causes, boolean>>(text, [table]));
    const cause = found?.lock === true ? causes.lock : found?.age === true ? causes.age : null;
    if (cause === null || polls === readerWait.polls) {
      return cause;
    }
    await sleep(readerWait.pollMs);
  }
}

/** The age of the transaction that has marked the remnants. The rows were deleted in it or before it. */
function markAge({ dataSource }: Session): string {
  return `(SELECT age(xmin) FROM ${migrationsTable(dataSource)} WHERE "timestamp" = ${markTimestamps.remnants})`;
}
