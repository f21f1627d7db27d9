import { randomBytes } from 'node:crypto';
import { createWriteStream } from 'node:fs';
import { open, rename, rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { CommandFailure } from '../exit-codes.js';

/** Windows, some network file systems and write-only directories do not allow a directory to be synced. */
const cannotSync: readonly unknown[] = ['EACCES', 'EINVAL', 'EISDIR', 'ENOTSUP', 'EPERM'];

/** The name of the file that a draft was to replace; null if this is no draft. */
export function targetOfDraft(name: string): string | null {
  return /^(.+)\.[0-9a-f]{12}\.new$/s.exec(name)?.[1] ?? null;
}

export interface DraftOptions {
  /** A unique path in the directory of the file. */
  readonly draft?: string;
  /** Gets the complete draft, which only its owner can read so far. If it throws, the old file stays. */
  readonly prepare?: (draft: string) => Promise<void>;
}

/** A crash leaves the old content or the new. Durable when the promise resolves. */
export async function replaceFile(
  file: string,
  content: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  { draft = `${file}.${draftId()}.new`, prepare }: DraftOptions = {},
): Promise<void> {
  try {
    await pipeline(content, createWriteStream(draft, { mode: 0o600, flush: true }));
    await prepare?.(draft);
    await rename(draft, file).catch((error: unknown) => {
      throw renameFailure(file, error);
    });
  } catch (error) {
    await rm(draft, { force: true });
    throw error;
  }
  await syncDirectory(dirname(file));
}

/** Runs that overlap must not write into one draft. */
export function draftId(): string {
  return randomBytes(6).toString('hex');
}

function renameFailure(file: string, error: unknown): unknown {
  // On Windows, the code means that the file is open.
  return (error as NodeJS.ErrnoException).code === 'EBUSY' && process.platform !== 'win32'
    ? new CommandFailure(
        `${file} is a mount point, so it cannot be replaced atomically. Mount its directory instead (in Kubernetes, without subPath).`,
      )
    : error;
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
