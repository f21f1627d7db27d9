import { SnapshotStore } from '../../consensus/ports/snapshot-store.port.js';
import type { SnapshotDraft } from '../../consensus/ports/snapshot-store.port.js';
import type { LogIndex, SnapshotMetadata } from '../../raft/index.js';
import { decodeMetadata, encodeMetadata } from './snapshot-record.js';
import type { StorageClient } from './storage-client.js';

/** The {@link SnapshotStore} on SQL tables. The log store opens and closes it. */
export class SqlSnapshotStore extends SnapshotStore {
  constructor(private readonly client: StorageClient) {
    super();
    client.onVerification = (step) => this.onVerification(step);
  }

  async latest(): Promise<SnapshotMetadata | null> {
    const metadata = await this.client.call('latestSnapshot', []);
    return metadata === null ? null : decodeMetadata(metadata);
  }

  begin(draft: SnapshotDraft): Promise<void> {
    return this.client.call('beginSnapshot', [draft]);
  }

  write(draft: SnapshotDraft, chunk: number, data: Uint8Array): Promise<void> {
    // The chunk is stored later, and the caller may have overwritten its buffer by then.
    const own = new Uint8Array(data);
    return this.client.call('writeChunk', [draft, chunk, own], [own]);
  }

  commit(draft: SnapshotDraft, metadata: SnapshotMetadata): Promise<void> {
    return this.client.call('commitSnapshot', [draft, encodeMetadata(metadata)]);
  }

  discard(draft: SnapshotDraft): Promise<void> {
    return this.client.call('discardSnapshot', [draft]);
  }

  dropPrevious(): Promise<void> {
    return this.client.call('dropPreviousSnapshot', []);
  }

  read(index: LogIndex, chunk: number): Promise<Uint8Array | null> {
    return this.client.call('readChunk', [index, chunk]);
  }
}
