import { readFileSync } from 'node:fs';
import { expect, it } from '@jest/globals';

// npm drops this field whenever it rewrites the lock file, so add it again by hand. Without it, an npm that ignores `allowScripts` runs
// node-gyp for the prebuilt driver, and `npm ci` fails on a machine without Python and make.
it('package-lock.json has "gypfile": false for better-sqlite3', () => {
  const lock: unknown = JSON.parse(readFileSync(new URL('../../../package-lock.json', import.meta.url), 'utf8'));
  expect(lock).toHaveProperty(['packages', 'node_modules/better-sqlite3', 'gypfile'], false);
});
