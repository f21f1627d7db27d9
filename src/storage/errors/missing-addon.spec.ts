import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { toStorageError } from './classify-error.js';

/** The loader that better-sqlite3 uses, so that a change of its message is noticed. */
const bindings = createRequire(import.meta.url)('bindings') as (options: object) => unknown;
const folder = mkdtempSync(join(tmpdir(), 'raftdb-addon-'));

afterAll(() => {
  rmSync(folder, { recursive: true });
});

function loadMissing(): void {
  bindings({ bindings: 'better_sqlite3.node', module_root: folder });
}

function loadIncompatible(): void {
  const file = join(folder, 'incompatible.node');
  writeFileSync(file, 'not a shared library');
  process.dlopen({ exports: {} }, file);
}

it.each([
  ['was not built', loadMissing],
  ['is incompatible', loadIncompatible],
])('advises a rebuild and its approval if the addon of SQLite %s', async (_what, load) => {
  expect(await Promise.resolve().then(load).catch(toStorageError)).toMatchObject({
    code: 'UNUSABLE',
    message: expect.stringMatching(/^.*"npm rebuild better-sqlite3".*"npm approve-scripts better-sqlite3".*$/),
  });
});
