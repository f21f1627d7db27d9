import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { LogStore } from '../../../src/consensus/ports/log-store.port.js';
import type { SnapshotStore } from '../../../src/consensus/ports/snapshot-store.port.js';
import { SqlLogStore } from '../../../src/storage/sql/sql-log-store.js';
import { SqlSnapshotStore } from '../../../src/storage/sql/sql-snapshot-store.js';
import type { StorageError } from '../../../src/storage/errors/storage.errors.js';
import { WorkerClient } from '../../../src/storage/sqlite/worker-client.js';
import { InMemoryDisk } from './in-memory-stores.js';
import { LocalSqliteStores } from './local-sqlite-stores.js';

/** The stores of one process, not yet open. */
export interface StartedStores {
  readonly log: LogStore;
  readonly snapshots: SnapshotStore;
}

/** Data of one node and the processes that use it one after the other. */
export interface StoreFixture {
  /** Stores of a new process. @param keys - The lines of its key file. */
  start(keys?: readonly string[]): StartedStores;
  /** Ends the running process as a loss of power would, with calls unfinished. */
  crash(): Promise<void>;
  /** Ends what runs and removes the data. */
  remove(): Promise<void>;
}

/** The same data, encrypted. Every opening converts them, as a start does. */
export function encrypted(fixture: StoreFixture): StoreFixture {
  const start = (): StartedStores => {
    const stores = fixture.start(['ab'.repeat(32)]);
    const open = stores.log.open.bind(stores.log);
    stores.log.open = async (nodeId) => {
      const opened = await open(nodeId);
      await stores.log.convert();
      return opened;
    };
    return stores;
  };
  return { start, crash: () => fixture.crash(), remove: () => fixture.remove() };
}

export class InMemoryFixture implements StoreFixture {
  readonly disk = new InMemoryDisk();

  start(): StartedStores {
    return this.disk.start();
  }

  crash(): Promise<void> {
    this.disk.crash();
    return Promise.resolve();
  }

  remove(): Promise<void> {
    this.disk.crash();
    return Promise.resolve();
  }
}

/** A data directory that a crash copies as it is at that moment, write-ahead logs included. */
abstract class DirectoryFixture implements StoreFixture {
  readonly warnings: string[] = [];
  private readonly root = mkdtempSync(join(tmpdir(), 'raftdb-storage-'));
  private generation = 0;

  get dataDir(): string {
    return join(this.root, `data-${this.generation}`);
  }

  abstract start(): StartedStores;

  /** Closes whatever is open. */
  abstract stop(): Promise<void>;

  async crash(): Promise<void> {
    const before = this.dataDir;
    this.generation += 1;
    cpSync(before, this.dataDir, { recursive: true });
    await this.stop();
  }

  async remove(): Promise<void> {
    await this.stop();
    rmSync(this.root, { recursive: true, force: true });
  }
}

/** SQLite on this thread. */
export class SqliteFixture extends DirectoryFixture {
  private readonly started: LocalSqliteStores[] = [];

  start(keys?: readonly string[], isRecovery = false): LocalSqliteStores {
    const stores = new LocalSqliteStores(this.dataDir, (message) => this.warnings.push(message), { keys, isRecovery });
    this.started.push(stores);
    return stores;
  }

  async stop(): Promise<void> {
    await Promise.allSettled(this.started.splice(0).map((stores) => stores.log.close()));
  }
}

/** SQLite in the real worker, which runs the compiled files. */
export class WorkerFixture extends DirectoryFixture {
  readonly failures: StorageError[] = [];
  private readonly clients: WorkerClient[] = [];

  start(): StartedStores & { readonly client: WorkerClient } {
    const client = new WorkerClient(
      { dataDir: this.dataDir },
      {
        onWarning: (message) => this.warnings.push(message),
        onFailure: (error) => this.failures.push(error),
      },
    );
    this.clients.push(client);
    return { client, log: new SqlLogStore(client), snapshots: new SqlSnapshotStore(client) };
  }

  async stop(): Promise<void> {
    await Promise.allSettled(this.clients.splice(0).map((client) => client.close()));
  }
}
