import { postgresFolder } from './postgres-program.js';
import { checkProgram, describeIf } from '../optional.js';

/** Whether a server can be started, or is named. */
export const hasPostgres = process.env.RAFTDB_TEST_POSTGRES_URL !== undefined || canStartPostgres();

/** `describe` where a server can be started. */
export const describeWithPostgres = describeIf(hasPostgres);

/** For tests that need a server of their own. @throws as {@link checkProgram} does. */
export function canStartPostgres(): boolean {
  return checkProgram('Postgres', postgresFolder() !== null, 'install it, or set POSTGRES_BIN to the folder of initdb');
}
