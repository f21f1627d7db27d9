import { readdir, readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { join, relative, sep } from 'node:path';
import { Injectable } from '@nestjs/common';

type Files = ReadonlyMap<string, Uint8Array>;

/** How long the files stay in memory: long enough for the requests of one page, and short enough for a rebuild to show. */
const CACHE_MS = 1000;

/** The files that scripts/build-console.mjs wrote. They are read on demand and all together, so no request names a path on disk. */
@Injectable()
export class ConsoleFiles {
  private cached: Promise<Files> | null = null;

  /** The same whether this code runs from src/, build/ or dist/. */
  folder(): string {
    return join(createRequire(import.meta.url).resolve('#package.json'), '..', 'dist', 'ui');
  }

  /** By their paths below /ui/. Empty if the console is not built. */
  all(): Promise<Files> {
    return (this.cached ??= readFolder(this.folder()).finally(() => {
      setTimeout(() => (this.cached = null), CACHE_MS).unref();
    }));
  }
}

async function readFolder(folder: string): Promise<Files> {
  const files = new Map<string, Uint8Array>();
  try {
    const entries = await readdir(folder, { recursive: true, withFileTypes: true });
    const paths = entries.filter((entry) => !entry.isDirectory()).map(({ parentPath, name }) => join(parentPath, name));
    await Promise.all(
      paths.map(async (path) => files.set(relative(folder, path).replaceAll(sep, '/'), await readFile(path))),
    );
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') {
      throw error;
    }
  }
  return files;
}
