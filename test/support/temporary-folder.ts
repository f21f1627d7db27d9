import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** `jest/environment.mjs` sets and empties it. A hook of this module would run before those that stop a spec's nodes. */
declare const temporaryFolders: string[];

/** Creates an empty folder, which is removed after the last hook of the spec file. */
export function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'raftdb-'));
  temporaryFolders.push(folder);
  return folder;
}
