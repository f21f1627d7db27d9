import { randomBytes } from 'node:crypto';
import { Global, Module } from '@nestjs/common';
import { FreeSpace } from '../consensus/ports/free-space.port.js';
import { LogStore, unprotected } from '../consensus/ports/log-store.port.js';
import type { StoredLog } from '../consensus/ports/log-store.port.js';
import { SnapshotStore } from '../consensus/ports/snapshot-store.port.js';
import { StoredSize } from '../consensus/ports/stored-size.port.js';
import type { LogIndex, NodeId } from '../raft/index.js';

/** Accepts everything and keeps nothing: for a cluster of one node that never starts again, which reads nothing back. */
class VolatileLogStore extends LogStore {
  open(nodeId: NodeId): Promise<StoredLog> {
    const identity = { nodeId, instanceId: randomBytes(16).toString('hex'), clusterId: null, bootNumber: 1 };
    return Promise.resolve({ identity, hardState: null, entries: [] });
  }

  purge(erasedIndex: LogIndex): Promise<boolean> {
    this.protection = { ...unprotected, erasedIndex };
    return Promise.resolve(false);
  }

  convert = (): Promise<void> => this.purge(0).then(done);
  scrub = done;
  write = done;
  setClusterId = done;
  setRival = done;
  compact = done;
  close = done;
}

class VolatileSnapshotStore extends SnapshotStore {
  latest = none;
  begin = done;
  write = done;
  commit = done;
  discard = done;
  dropPrevious = done;
  read = none;
}

function done(): Promise<void> {
  return Promise.resolve();
}

function none(): Promise<null> {
  return Promise.resolve(null);
}

/** Takes the place of the StorageModule where a node lives in memory alone. */
@Global()
@Module({
  providers: [
    { provide: FreeSpace, useValue: { bytes: none } },
    { provide: StoredSize, useValue: { bytes: () => Promise.resolve(0) } },
    { provide: LogStore, useClass: VolatileLogStore },
    { provide: SnapshotStore, useClass: VolatileSnapshotStore },
  ],
  exports: [FreeSpace, StoredSize, LogStore, SnapshotStore],
})
export class VolatileStorageModule {}
