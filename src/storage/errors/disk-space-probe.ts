import { open, rm } from 'node:fs/promises';
import { constants } from 'node:os';
import { join } from 'node:path';

/** System codes for a full volume, and for a full quota of a user or folder. Node has no name for the second one. */
export const noSpaceCodes: readonly string[] = ['ENOSPC', 'EDQUOT', `Unknown system error ${-constants.errno.EDQUOT}`];

/** Size of a trial write. It is more than a write that has just found no room leaves free. */
const triedBytes = 1024 * 1024;

/**
 * Tries whether this process can store another MiB in a directory. A full quota cannot be found in another way: the
 * volume has free space then, and SQLite reports a disk error. Leaves no file behind.
 *
 * @returns True also if the trial fails for another reason than a lack of space.
 */
export async function hasDiskSpace(directory: string): Promise<boolean> {
  const path = join(directory, `.room-${process.pid}-${performance.now()}`);
  try {
    const file = await open(path, 'wx', 0o600);
    try {
      // The name is removed before the file grows, so a process that is killed here leaves no file.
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
