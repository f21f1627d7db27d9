import { existsSync, readdirSync, renameSync, statSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { InstanceId } from '../../raft/index.js';
import { makeLevel, syncDirectory } from './data-directory.js';
import { logFile, reachSuffix, snapshotFile } from './data-files.js';

/** Suffix of a folder that does not have all files yet. */
const unfinished = '.unfinished';

/** Suffixes of a database and of the files beside it. */
const suffixes = ['', '-wal', '-shm', '-journal', reachSuffix];

/**
 * Moves the databases of `dataDir` into a folder in it.
 *
 * @returns The folder.
 */
export function setFilesAside(dataDir: string, instanceId: InstanceId): string {
  const folder = join(dataDir, `removed-${instanceId}`);
  makeLevel(`${folder}${unfinished}`);
  moveAll(dataDir, folder);
  return folder;
}

/** Completes a move that a crash interrupted: the files that are left would look like damaged data. */
export function finishSettingAside(dataDir: string): void {
  const names = existsSync(dataDir) && statSync(dataDir).isDirectory() ? readdirSync(dataDir) : [];
  for (const name of names.filter((each) => each.startsWith('removed-') && each.endsWith(unfinished))) {
    moveAll(dataDir, join(dataDir, name.slice(0, -unfinished.length)));
  }
}

/** The paths of the removed instances' data, and of damaged write-ahead logs. Empty if the folder cannot be listed. */
export async function listSetAside(dataDir: string): Promise<string[]> {
  const names = await readdir(dataDir).catch(() => []);
  return names.filter((name) => /^removed-|-wal\.damaged-/.test(name)).map((name) => join(dataDir, name));
}

function moveAll(dataDir: string, folder: string): void {
  const target = `${folder}${unfinished}`;
  for (const file of [snapshotFile, logFile].flatMap((name) => suffixes.map((suffix) => name + suffix))) {
    if (existsSync(join(dataDir, file))) {
      renameSync(join(dataDir, file), join(target, file));
    }
  }
  syncDirectory(target);
  syncDirectory(dataDir);
  renameSync(target, folder);
  syncDirectory(dataDir);
}
