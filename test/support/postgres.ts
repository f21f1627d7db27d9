import { POSTGRES_MISSING, postgresFolder } from '../../scripts/cluster/postgres-program.js';
import { describeIf } from './optional.js';

/** Whether a server can be started, or is named. */
export const hasPostgres = process.env.RAFTDB_TEST_POSTGRES_URL !== undefined || postgresFolder() !== null;

if (!hasPostgres) {
  // Jest shows nothing that a wholly skipped file says to the console.
  process.stderr.write(`tests with Postgres were left out. ${POSTGRES_MISSING}\n`);
}

/** `describe` where a server can be started. */
export const describeWithPostgres = describeIf(hasPostgres);
