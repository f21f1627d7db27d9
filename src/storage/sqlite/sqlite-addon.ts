import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { nativeError } from '../errors/classify-error.js';
import { StorageError } from '../errors/storage.errors.js';

const load = createRequire(import.meta.url);

/**
 * The path of the addon of better-sqlite3. Every connection must pass it as `nativeBinding`, because the driver does not find one that
 * raftdb has compiled.
 *
 * @throws StorageError UNUSABLE if there is no addon that loads.
 */
export function sqliteAddon(): string {
  try {
    const addon = findAddon(dirname(load.resolve('better-sqlite3/package.json')));
    load(addon);
    return addon;
  } catch (cause) {
    const folder = dirname(load.resolve('#package.json'));
    throw new StorageError(
      'UNUSABLE',
      `the native module of SQLite cannot be loaded; run "npm run build:sqlite" in ${folder}, ` +
        `which needs a C++ compiler, make and Python 3 (${nativeError(cause).message})`,
      { cause },
    );
  }
}

function findAddon(driver: string): string {
  // scripts/build-sqlite.mjs writes this file.
  const compiled = join(driver, 'compiled', `${process.platform}-${process.arch}.node`);
  if (existsSync(compiled)) {
    return compiled;
  }
  const prebuilt = (load(join(driver, 'lib', 'binding.js')) as { getPrebuildPath(): string | null }).getPrebuildPath();
  if (prebuilt === null) {
    throw new Error(`there is no prebuilt module for ${process.platform} on ${process.arch}`);
  }
  return prebuilt;
}
