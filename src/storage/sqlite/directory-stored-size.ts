import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { StoredSize } from '../../consensus/ports/stored-size.port.js';

/** The size of some databases in a directory, with their write-ahead logs. */
export class DirectoryStoredSize extends StoredSize {
  /** @param files - Names of the databases. All of them must exist. */
  constructor(
    private readonly directory: string,
    private readonly files: readonly string[],
  ) {
    super();
  }

  override async bytes(): Promise<number | null> {
    const paths = this.files.map((file) => join(this.directory, file));
    try {
      let bytes = 0;
      // In turn, so that a hung volume blocks only one thread.
      for (const path of paths) {
        bytes += (await stat(path)).size + (await walBytes(path));
      }
      return bytes;
    } catch {
      // A database is missing or cannot be accessed.
      return null;
    }
  }
}

/** A database that was closed has no write-ahead log. */
async function walBytes(path: string): Promise<number> {
  try {
    return (await stat(`${path}-wal`)).size;
  } catch {
    return 0;
  }
}
