import { statfs } from 'node:fs/promises';
import { FreeSpace } from '../../consensus/ports/free-space.port.js';
import { hasDiskSpace } from '../errors/disk-space-probe.js';

/** The free space of the volume that holds a directory, for users without privileges. */
export class DirectoryFreeSpace extends FreeSpace {
  private isShort = false;

  constructor(private readonly directory: string) {
    super();
  }

  /** Notes that a write found no space. {@link bytes} returns 0 until there is some, since a quota may be full. */
  recordShortage(): void {
    this.isShort = true;
  }

  override async bytes(): Promise<number | null> {
    if (this.isShort && !(await hasDiskSpace(this.directory))) {
      return 0;
    }
    this.isShort = false;
    try {
      const { bavail, bsize } = await statfs(this.directory);
      return bavail * bsize;
    } catch {
      // The directory does not exist yet, or the system cannot tell: no write is refused for that.
      return null;
    }
  }
}
