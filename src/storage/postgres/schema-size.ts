import type { SqlSession } from '../sql/sql-session.js';

/**
 * Size of the tables with their indexes and the values stored outside their rows. The name of the schema is compared as
 * text: a cast would end it at a dot.
 */
const sizeSql =
  'SELECT coalesce(sum(pg_total_relation_size(c.oid)), 0) AS bytes FROM pg_class c ' +
  "JOIN pg_namespace n ON n.oid = c.relnamespace WHERE n.nspname = current_schema() AND c.relkind = 'r'";

/**
 * The size of a session's schema in bytes; null if the statement fails. That leaves the session usable, because the
 * statement waits for any locked table, also for one that no write needs.
 */
export function schemaBytes(session: SqlSession): Promise<number | null> {
  return session.run(async () => {
    try {
      const rows = (await session.runner.query(sizeSql)) as readonly { readonly bytes: string }[];
      return Number(rows[0]?.bytes);
    } catch {
      return null;
    }
  });
}
