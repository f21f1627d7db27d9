import { randomUUID } from 'node:crypto';
import { open, rm } from 'node:fs/promises';
import type { FileHandle } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** Unlinked at once, so that no data is left behind however the process ends. */
export async function openTemporary(): Promise<FileHandle> {
  const path = join(tmpdir(), `raftctl-${randomUUID()}`);
  const handle = await open(path, 'wx+', 0o600);
  await rm(path);
  return handle;
}
