import type { NodeId } from '../../../src/raft/index.js';
import { closed } from '../../../src/storage/errors/storage.errors.js';
import type { SqliteAccess } from '../../../src/storage/sqlite/data-files.js';
import type { EntryBatch } from '../../../src/storage/sql/batch-codec.js';
import type { OpenedLog } from '../../../src/storage/sql/log.repository.js';
import type { NodeTables } from '../../../src/storage/sql/node-tables.js';
import { SqlLogStore } from '../../../src/storage/sql/sql-log-store.js';
import { SqlSnapshotStore } from '../../../src/storage/sql/sql-snapshot-store.js';
import { StorageClient } from '../../../src/storage/sql/storage-client.js';
import { answerCall } from '../../../src/storage/sql/table-calls.js';
import type { CallName, CallResult, CallValues } from '../../../src/storage/sql/table-calls.js';
import { connectSqlite } from '../../../src/storage/sqlite/connect-sqlite.js';

/** What the worker runs, on this thread: many tests need no thread of their own. */
export class LocalSqliteStores {
  readonly log: SqlLogStore;
  readonly snapshots: SqlSnapshotStore;

  constructor(dataDir: string, warn: (message: string) => void, access: SqliteAccess = {}) {
    const client = new LocalClient(dataDir, warn, access);
    this.log = new SqlLogStore(client);
    this.snapshots = new SqlSnapshotStore(client);
  }
}

class LocalClient extends StorageClient {
  private tables: NodeTables | null = null;

  constructor(
    private readonly dataDir: string,
    private readonly warn: (message: string) => void,
    private readonly access: SqliteAccess,
  ) {
    super({ onWarning: warn, onFailure: () => undefined });
  }

  protected async connect(nodeId: NodeId, take: (batch: EntryBatch) => void): Promise<OpenedLog> {
    const isFirst = this.tables === null;
    const tables = this.tables ?? (await connectSqlite(this.dataDir, this.warn, this.access));
    tables.snapshots.onVerification = (step) => this.onVerification(step);
    this.tables = tables;
    try {
      return await tables.open(nodeId, take);
    } catch (error) {
      if (isFirst) {
        await this.disconnect();
      }
      throw error;
    }
  }

  protected ask<Name extends CallName>(name: Name, values: CallValues<Name>): Promise<CallResult<Name>> {
    return this.tables === null ? Promise.reject(closed()) : answerCall(this.tables, name, values);
  }

  protected async disconnect(): Promise<void> {
    const { tables } = this;
    this.tables = null;
    await tables?.close();
  }
}
