import { nativeError } from '../errors/classify-error.js';
import type { DataColumn } from '../sql/sql-session.js';
import type { PostgresSession } from './postgres-session.js';

/** From a role that does not own the table, and from an event trigger. Both refuse a scrub too, of which the node warns. */
const refusals = ['42501', 'P0001'];

const selectSampled =
  'SELECT 1 FROM pg_attribute WHERE attrelid = to_regclass($1) AND attname = $2 AND attstattarget IS DISTINCT FROM 0';

/**
 * Keeps ANALYZE from copying the values of a column into `pg_statistic`, whose files no scrub reaches. It is not a
 * migration, because older versions would then refuse the schema.
 */
export async function stopSampling(session: PostgresSession, { table, column }: DataColumn): Promise<void> {
  if ((await session.query(selectSampled, [table, column])).length === 0) {
    return;
  }
  try {
    await session.query(`ALTER TABLE ${table} ALTER ${column} SET STATISTICS 0`);
  } catch (error) {
    if (!refusals.includes(nativeError(error).code)) {
      throw error;
    }
  }
}
