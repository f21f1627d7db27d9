import { PostgresServer } from '../../../test/support/postgres/postgres-server.js';

/** Adds a server to `servers`, which the caller stops. @returns The variables of the nodes that use it. */
export async function startPostgres(servers: PostgresServer[]): Promise<Record<string, string>> {
  const server = await PostgresServer.start({ settings: [] });
  servers.push(server);
  return { RAFTDB_STORAGE: 'postgres', RAFTDB_POSTGRES_URL: server.url };
}
