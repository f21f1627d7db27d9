import type { FreeSpace } from '../ports/free-space.port.js';
import type { TransientError } from '../ports/outage.js';
import type { SnapshotStore } from '../ports/snapshot-store.port.js';

/** Chunks of a snapshot between two checks of the free space. */
const chunksPerCheck = 16;

/** Fraction of the storage reserve that snapshots leave free for the log. */
const logPart = 1 / 4;

/** Bytes that must remain free even when a snapshot uses the log's share of the reserve. */
const leftBytesMin = 2 ** 20;

/** A snapshot does not fit into the disk or the memory of this node. */
export class SnapshotCapacityError extends Error implements TransientError {
  readonly isOutage = true;
  readonly isFull = true;
}

/** Prevents snapshots from using up the disk space that the log needs, without which it cannot even store deletes. */
export class SnapshotDiskSpace {
  constructor(
    private readonly store: Pick<SnapshotStore, 'dropPrevious'>,
    private readonly disk: { readonly freeSpace: FreeSpace; readonly reserveBytes: number },
  ) {}

  /**
   * Call before writing each chunk. If free space is low, the previous snapshot is deleted in favor of the new one.
   *
   * @param bytesMax - An upper bound of the size of the whole snapshot.
   * @throws SnapshotCapacityError.
   */
  async require(chunk: number, bytesMax: number): Promise<void> {
    if (chunk % chunksPerCheck !== 0 || this.fits(await this.freeBytes(), bytesMax)) {
      return;
    }
    await this.store.dropPrevious();
    const freeBytes = await this.freeBytes();
    if (!this.fits(freeBytes, bytesMax)) {
      throw new SnapshotCapacityError(`${Math.floor(freeBytes / 2 ** 20)} MiB are free, which are left to the log`);
    }
  }

  /**
   * Call after a snapshot is complete. Deletes the previous snapshot if the disk is full: the log is then compacted
   * right up to the new snapshot, so the previous one is useless.
   */
  async release(): Promise<void> {
    if ((await this.freeBytes()) < this.disk.reserveBytes) {
      await this.store.dropPrevious();
    }
  }

  /**
   * A snapshot that is certain to fit completely may use the log's share of the reserve, since it lets the log be
   * compacted. It takes twice its size on disk until the next checkpoint.
   */
  private fits(freeBytes: number, bytesMax: number): boolean {
    return freeBytes >= Math.min(this.disk.reserveBytes * logPart, 2 * bytesMax + leftBytesMin);
  }

  private async freeBytes(): Promise<number> {
    return (await this.disk.freeSpace.bytes()) ?? Infinity;
  }
}
