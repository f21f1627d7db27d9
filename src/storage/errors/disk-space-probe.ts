import { open, rm } from 'node:fs/promises';
import { constants } from 'node:os';
import { join } from 'node:path';

/** Error codes for a full volume, and for an exceeded user or directory quota. Node has no name for the latter. */
export const noSpaceCodes: readonly string[] = ['ENOSPC', 'EDQUOT', `Unknown system error ${-constants.errno.EDQUOT}`];

/** Size of the probe write. Larger than the free space that remains after a write has failed for lack of space. */
const triedBytes = 1024 * 1024;

/**
 * Checks whether this process can write another MiB to a directory. There is no other way to detect an exceeded quota:
 * the volume still has free space, and SQLite reports a disk error. Leaves no file behind.
 *
 * @returns False only if the probe fails for lack of space; true after any other failure.
 */
export async function hasDiskSpace(directory: string): Promise<boolean> {
  const path = join(directory, `.room-${process.pid}-${performance.now()}`);
  try {
    const file = await open(path, 'wx', 0o600);
    try {
      // Unlink the file before writing to it, so that a process that is killed here leaves no file behind.
      await rm(path);
      await file.writeFile(new Uint8Array(triedBytes));
    } finally {
      await file.close();
    }
    return true;
  } catch (error) {
    return !isNoSpace(error);
  }
}

function isNoSpace(error: unknown): boolean {
  const code = error instanceof Error && 'code' in error ? error.code : null;
  return typeof code === 'string' && noSpaceCodes.includes(code);
}
