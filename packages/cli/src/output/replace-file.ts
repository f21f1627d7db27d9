import { randomBytes } from 'node:crypto';
import { createWriteStream } from 'node:fs';
import { open, rename, rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import { pipeline } from 'node:stream/promises';

/** Windows, some network file systems and write-only directories do not allow a directory to be synced. */
const cannotSync: readonly unknown[] = ['EACCES', 'EINVAL', 'EISDIR', 'ENOTSUP', 'EPERM'];

/** The name of the file that a draft was to replace; null if this is no draft. Before 0.4.0 a draft had no random part. */
export function targetOfDraft(name: string): string | null {
  return /^(.+?)(?:\.[0-9a-f]{12})?\.new$/s.exec(name)?.[1] ?? null;
}

/** Writes a file that only its owner can read. A crash leaves the old content or the new. Durable when the promise resolves. */
export async function replaceFile(file: string, content: AsyncIterable<Uint8Array>): Promise<void> {
  // Runs that overlap must not write into one draft.
  const draft = `${file}.${randomBytes(6).toString('hex')}.new`;
  try {
    await pipeline(content, createWriteStream(draft, { mode: 0o600, flush: true }));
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
