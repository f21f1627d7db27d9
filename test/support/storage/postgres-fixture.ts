import { randomBytes } from 'node:crypto';
import { SqlLogStore } from '../../../src/storage/sql/sql-log-store.js';
import { SqlSnapshotStore } from '../../../src/storage/sql/sql-snapshot-store.js';
import { connectPostgres } from '../../../src/storage/postgres/connect-postgres.js';
import type { PostgresSessions } from '../../../src/storage/postgres/connect-postgres.js';
import { DurabilityCheck } from '../../../src/storage/postgres/durability-check.js';
import { OwnerEpoch } from '../../../src/storage/postgres/owner-epoch.js';
import { PostgresClient } from '../../../src/storage/postgres/postgres-client.js';
import type { PostgresOptions } from '../../../src/storage/postgres/postgres-options.js';
import type { StorageError } from '../../../src/storage/errors/storage.errors.js';
import type { PostgresServer } from '../postgres/postgres-server.js';
import type { StartedStores, StoreFixture } from './store-fixture.js';

/** Connects the sessions of one process, without tables. Each call replaces those of the last. */
export function sessionsOf(options: PostgresOptions): () => Promise<PostgresSessions> {
  const durability = new DurabilityCheck(options, () => undefined);
  const connecting = { name: 'test', areReplaced: true, isReconnect: false, ownerEpoch: new OwnerEpoch(), durability };
  return () => connectPostgres(options, connecting);
}

/** A schema of a server, and the processes that use it one after the other. */
export class PostgresFixture implements StoreFixture {
  readonly schema = `test_${randomBytes(6).toString('hex')}`;
  readonly warnings: string[] = [];
  readonly failures: StorageError[] = [];
  private readonly clients: PostgresClient[] = [];

  constructor(
    readonly server: PostgresServer,
    private readonly overrides: Partial<PostgresOptions> = {},
  ) {}

  get options(): PostgresOptions {
    return {
      kind: 'postgres',
      url: this.server.url,
      password: null,
      schema: this.schema,
      timeoutMs: 10_000,
      acceptsWeak: false,
      ...this.overrides,
    };
  }

  start(keys = this.overrides.keys): StartedStores & { readonly client: PostgresClient } {
    const client = new PostgresClient(
      { ...this.options, keys },
      {
        onWarning: (message) => this.warnings.push(message),
        onFailure: (error) => this.failures.push(error),
      },
    );
    this.clients.push(client);
    return { client, log: new SqlLogStore(client), snapshots: new SqlSnapshotStore(client) };
  }

  /** The server ends the sessions of the process at once, as it does when the process dies. */
  async crash(): Promise<void> {
    await this.endSessions();
    this.clients.splice(0);
  }

  /** Ends every session that holds the schema, and waits until they are gone. */
  async endSessions(): Promise<void> {
    await this.server.endSessions(this.schema);
  }

  async remove(): Promise<void> {
    await Promise.allSettled(this.clients.splice(0).map((client) => client.close()));
    await this.endSessions();
    await this.server.dropSchema(this.schema);
  }
}
