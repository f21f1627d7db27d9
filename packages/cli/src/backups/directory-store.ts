import { createReadStream } from 'node:fs';
import type { Stats } from 'node:fs';
import { mkdir, readdir, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { replaceFile, targetOfDraft } from '../output/replace-file.js';
import type { BackupStore, StoredFile } from './backup-store.js';
import { isBackupName } from './series.js';

/** A draft that has not grown for this long was left by a process that was killed. */
const draftIdleMsMax = 3_600_000;

export class DirectoryStore implements BackupStore {
  constructor(private readonly path: string) {}

  locate(name: string): string {
    return join(this.path, name);
  }

  async list(prefix: string): Promise<readonly StoredFile[]> {
    const files = await this.filesWhere((name) => name.startsWith(prefix));
    return files.map(([name, { size }]) => ({ name, bytes: size }));
  }

  async sizeOf(name: string): Promise<number> {
    return (await stat(this.locate(name))).size;
  }

  async *read(name: string): AsyncGenerator<Uint8Array, void> {
    yield* createReadStream(this.locate(name)) as AsyncIterable<Uint8Array>;
  }

  async write(name: string, content: AsyncIterable<Uint8Array>): Promise<void> {
    if (isBackupName(name)) {
      await mkdir(this.path, { recursive: true, mode: 0o700 });
      await this.deleteAbandonedDrafts(isBackupName);
    } else {
      // A single file can be written into a directory that may not be listed.
      await this.deleteAbandonedDrafts((target) => target === name).catch(() => undefined);
    }
    await replaceFile(this.locate(name), content);
  }

  delete(name: string): Promise<void> {
    return rm(this.locate(name), { force: true });
  }

  close(): void {
    // Nothing stays open between calls.
  }

  private async deleteAbandonedDrafts(isTarget: (name: string) => boolean): Promise<void> {
    const isDraft = (name: string): boolean => isTarget(targetOfDraft(name) ?? '');
    for (const [name, { mtimeMs }] of await this.filesWhere(isDraft)) {
      if (Date.now() - mtimeMs > draftIdleMsMax) {
        await this.delete(name);
      }
    }
  }

  private async filesWhere(matches: (name: string) => boolean): Promise<readonly (readonly [string, Stats])[]> {
    const files: [string, Stats][] = [];
    for (const name of (await readdir(this.path)).filter(matches)) {
      const stats = await statIfPresent(this.locate(name));
      if (stats?.isFile() === true) {
        files.push([name, stats]);
      }
    }
    return files;
  }
}

export async function statIfPresent(path: string): Promise<Stats | null> {
  try {
    return await stat(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') {
      return null;
    }
    throw error;
  }
}
