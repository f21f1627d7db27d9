import { randomBytes } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { scratchFolder } from './scratch-folder.js';

/** Writes a file with a new key, above the keys of `former`. @returns The variable that gives it to a node. */
export function newKeyFile(former: Readonly<Record<string, string>> = {}): Record<string, string> {
  const formerPath = former.RAFTDB_ENCRYPTION_KEY_FILE;
  const path = join(scratchFolder('keys'), 'keys');
  writeFileSync(path, `${randomBytes(32).toString('hex')}\n${formerPath ? readFileSync(formerPath, 'utf8') : ''}`);
  return { RAFTDB_ENCRYPTION_KEY_FILE: path };
}
