import { RaftCore } from '../../../src/raft/index.js';
import type { Ready, SnapshotMetadata } from '../../../src/raft/index.js';

/** The real core; shows each Ready and each installed snapshot to a watcher before anybody acts on it. */
export class WatchedCore extends RaftCore {
  onReady: (ready: Ready) => void = () => undefined;
  onInstalled: (metadata: SnapshotMetadata) => void = () => undefined;

  override ready(): Ready {
    const ready = super.ready();
    this.onReady(ready);
    return ready;
  }

  override snapshotInstalled(metadata: SnapshotMetadata): void {
    this.onInstalled(metadata);
    super.snapshotInstalled(metadata);
  }
}
