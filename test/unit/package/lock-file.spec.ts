import { readFileSync } from 'node:fs';
import { expect, it } from '@jest/globals';

// If this fails, run `npm run prepare`. scripts/prepare.mjs gives the reason.
it('package-lock.json has "gypfile": false for better-sqlite3', () => {
  const lock: unknown = JSON.parse(readFileSync(new URL('../../../package-lock.json', import.meta.url), 'utf8'));
  expect(lock).toHaveProperty(['packages', 'node_modules/better-sqlite3', 'gypfile'], false);
});
