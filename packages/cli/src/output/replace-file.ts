import { randomBytes } from 'node:crypto';
import { createWriteStream } from 'node:fs';
import { chmod, chown, open, rename, rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import { pipeline } from 'node:stream/promises';

/** Windows, some network file systems and write-only directories do not allow a directory to be synced. */
const cannotSync: readonly unknown[] = ['EACCES', 'EINVAL', 'EISDIR', 'ENOTSUP', 'EPERM'];

/** The name of the file that a draft was to replace; null if this is no draft. Before 0.4.0 a draft had no random part. */
export function targetOfDraft(name: string): string | null {
  return /^(.+?)(?:\.[0-9a-f]{12})?\.new$/s.exec(name)?.[1] ?? null;
}

export interface FileAccess {
  /** Applies whatever the umask is. By default only the owner can read the file. */
  readonly mode?: number;
  /** Applies as far as it is permitted: only root can give a file away, and others only to a group of their own. */
  readonly owner?: { readonly uid: number; readonly gid: number };
}

/** A crash leaves the old content or the new. Durable when the promise resolves. */
export async function replaceFile(
  file: string,
  content: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  { mode, owner }: FileAccess = {},
): Promise<void> {
  // Runs that overlap must not write into one draft.
  const draft = `${file}.${randomBytes(6).toString('hex')}.new`;
  try {
    await pipeline(content, createWriteStream(draft, { mode: 0o600, flush: true }));
    if (owner !== undefined) {
      await Promise.allSettled([chown(draft, -1, owner.gid), chown(draft, owner.uid, -1)]);
    }
    if (mode !== undefined) {
      await chmod(draft, mode);
    }
    await rename(draft, file);
  } catch (error) {
    await rm(draft, { force: true });
    throw error;
  }
  await syncDirectory(dirname(file));
}

async function syncDirectory(path: string): Promise<void> {
  try {
    const directory = await open(path, 'r');
    await directory.sync().finally(() => directory.close());
  } catch (error) {
    if (!cannotSync.includes((error as NodeJS.ErrnoException).code)) {
      throw error;
    }
  }
}
