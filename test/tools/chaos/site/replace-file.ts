import { renameSync, writeFileSync } from 'node:fs';

/** Replaces a file atomically, because other processes read it at any moment. */
export function replaceFile(path: string, text: string): void {
  writeFileSync(`${path}.new`, text, { mode: 0o600 });
  renameSync(`${path}.new`, path);
}
