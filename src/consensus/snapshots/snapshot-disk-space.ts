import type { FreeSpace } from '../../ports/free-space.port.js';
import type { TransientError } from '../../ports/outage.js';
import type { SnapshotStore } from '../../ports/snapshot-store.port.js';

/** Chunks of a snapshot between two checks of the free space. */
const chunksPerCheck = 16;

/** The part of the reserve that snapshots leave to the log. */
const logPart = 1 / 4;

/** A snapshot that uses the log's part too leaves at least this many bytes. */
const leftBytesMin = 2 ** 20;

/** A snapshot does not fit into the disk or the memory of this node. */
export class SnapshotCapacityError extends Error implements TransientError {
  readonly isOutage = true;
  readonly isFull = true;
}

/** Keeps snapshots from taking the disk space that the log needs, even to store deletes. */
export class SnapshotDiskSpace {
  constructor(
    private readonly store: Pick<SnapshotStore, 'dropPrevious'>,
    private readonly disk: { readonly freeSpace: FreeSpace; readonly reserveBytes: number },
  ) {}

  /**
   * Call it before each chunk. If space is short, the previous snapshot is given up for the new one.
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

  /** Call it after a snapshot is complete. On a full disk the log is cut right behind it, so the previous one is of no use. */
  async release(): Promise<void> {
    if ((await this.freeBytes()) < this.disk.reserveBytes) {
      await this.store.dropPrevious();
    }
  }

  /** A snapshot that is certain to end may use the log's part, since it frees the log. It is stored twice until a checkpoint. */
  private fits(freeBytes: number, bytesMax: number): boolean {
    return freeBytes >= Math.min(this.disk.reserveBytes * logPart, 2 * bytesMax + leftBytesMin);
  }

  private async freeBytes(): Promise<number> {
    return (await this.disk.freeSpace.bytes()) ?? Infinity;
  }
}
