import type { NodeId } from '../../raft/index.js';
import type { EntryBatch } from './batch-codec.js';
import type { LogRepository, OpenedLog } from './log.repository.js';
import type { SnapshotRepository } from './snapshot.repository.js';

/** The log and the snapshots of one node, opened and closed together. Each has its own session: snapshots are large. */
export class NodeTables {
  constructor(
    readonly log: LogRepository,
    readonly snapshots: SnapshotRepository,
  ) {}

  /**
   * Opens the log, then the snapshots that belong to it. May be repeated after a failed write.
   *
   * @throws StorageError if the data cannot be used. Both are read before anything in them is changed.
   */
  async open(nodeId: NodeId, take: (batch: EntryBatch) => void): Promise<OpenedLog> {
    const opened = await this.log.open(nodeId, take, (found) => this.snapshots.requireFit(found));
    await this.snapshots.open(opened.identity.instanceId);
    return opened;
  }

  /** Closes the log last, because it holds the lock of the data. */
  async close(): Promise<void> {
    await this.snapshots.close();
    await this.log.close();
  }
}
