import type { QueryConfig } from 'pg';
import { isFull } from '../../consensus/ports/outage.js';
import { nativeError } from '../errors/classify-error.js';
import type { DataColumn, SqlSession } from '../sql/sql-session.js';
import { toPostgresError } from './postgres-error.js';

interface Session extends Pick<SqlSession, 'transaction'> {
  query(statement: string | QueryConfig): Promise<unknown>;
}

/** Writes wait as long as a running node does. A start outlasts the second after which autovacuum gives way by default. */
const lockWaitsMs = { running: 100, starting: 2000 };

/** The copy of a large table takes longer than any other statement. */
const copyTimeoutMs = 10 * 60_000;

const lockNotAvailable = '55P03';

/**
 * Changing the type of the column makes the server copy the table into new files. Unlike VACUUM FULL, that keeps no
 * deleted rows for older transactions, and it discards any statistics of the column, which quote values.
 *
 * @returns See `SqlSession.rebuild`.
 */
export async function rebuildTable(
  session: Session,
  { table, column }: DataColumn,
  isRunning: boolean,
): Promise<string | null> {
  const text = `ALTER TABLE ${table} ALTER ${column} TYPE bytea USING ${column} || ''::bytea`;
  const copy = { text, ...(isRunning ? {} : { query_timeout: copyTimeoutMs }) };
  try {
    await session.transaction(0, async () => {
      await session.query(`SET LOCAL lock_timeout = ${lockWaitsMs[isRunning ? 'running' : 'starting']}`);
      await session.query('SET LOCAL statement_timeout = 0');
      await session.query(copy);
    });
    return null;
  } catch (error) {
    const { code, severity, message } = nativeError(error);
    // An error that the server has not sent may have broken the session.
    if (severity === '' || isFull(toPostgresError(error))) {
      throw error;
    }
    return code === lockNotAvailable
      ? 'another session, such as that of a backup, is using the table'
      : `Postgres has refused to rebuild the table (${message})`;
  }
}
