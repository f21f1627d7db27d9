import { execFileSync } from 'node:child_process';
import { symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { describeIf, hasProgram } from '../../../../test/support/optional.js';
import { importKeys } from '../../src/import-export/import.js';
import { importTree } from '../../src/trees/import-tree.js';
import type { TreeFlags } from '../../src/trees/import-tree.js';
import { InProcess } from '../support/in-process.js';

let cli: InProcess;

beforeAll(async () => {
  cli = await InProcess.start();
});
afterAll(() => cli.stop());
beforeEach(() => cli.clear());

const importPath = (path: string, flags: TreeFlags = {}) =>
  cli.run({ prefix: 'a/', ...flags }, (context) => importTree(context, path));
const importJson = (value: object, flags?: TreeFlags) => importPath(cli.file('a.json', JSON.stringify(value)), flags);
const importExport = (value: object, flags = {}) =>
  cli.run(flags, (context) => importKeys(context, cli.file('a.json', JSON.stringify(value))));
const ending = (code: number, text: string) => ({ code, errors: expect.stringContaining(text) });
const onlyUndo = expect.stringMatching(/^To undo.*\n$/);
const keysOf = (names: string, prefix = '') => Object.fromEntries(names.split(' ').map((name) => [prefix + name, 1]));

describe('--prune', () => {
  it.each([
    ['x db/y', 'staging/x staging/db/y'],
    ['x y z', 'env/staging/x env/staging/new'],
    ['x y', 'staging/x staging/y other/z'],
    ['x y staging/x staging/y', 'staging/x staging/y'],
  ])('refuses to replace %s with %s in any format', async (stored, source) => {
    await cli.client.putMany(keysOf(stored, 'a/'));
    const before = await cli.stored();
    for (const format of ['export', 'json', 'yaml'] as const) {
      expect(await importJson(keysOf(source), { prune: true, format })).toMatchObject(ending(2, 'raftctl cp'));
    }
    expect(await cli.stored()).toEqual(before);
  });

  it.each([
    ['x y', 'db/z'],
    ['x y name', 'db/x db/y name'],
    ['x db/x db/y', 'db/x db/y'],
    ['db/x', 'x'],
    ['blue/x', 'green/x'],
  ])('replaces %s with %s in one revision', async (stored, source) => {
    const { revision } = await cli.client.putMany(keysOf(stored, 'a/'));
    await importJson(keysOf(source), { prune: true, format: 'export' });
    expect(Object.keys(await cli.stored())).toEqual(Object.keys(keysOf(source, 'a/')));
    expect((await cli.client.page()).revision).toBe(revision + 1);
  });
});

it('updates an existing folder whose names have a slash, until --prune stores it whole', async () => {
  const limits = { '/login': 2, other: 2 };
  await cli.client.putMany(keysOf('/login other', 'a/limits/'));
  expect(await importJson({ limits })).toMatchObject(ending(0, 'Add --prune'));
  expect(Object.keys(await cli.stored())).toEqual(['a/limits//login', 'a/limits/other']);
  expect(await importJson({ limits }, { prune: true })).toMatchObject({ code: 0, errors: onlyUndo });
  expect(Object.keys(await cli.stored())).toEqual(['a/limits']);
});

it('imports a value that a stored key overrides only with --yes', async () => {
  await cli.client.putMany(keysOf('db/port dbx/port', 'a/'));
  expect(await importJson({ db: 'off' })).toMatchObject(ending(2, '1 key below them, such as "a/db/port"'));
  expect(await cli.stored()).not.toHaveProperty(['a/db']);
  expect(await importJson({ db: 'off' }, { yes: true })).toMatchObject({ code: 0 });
});

it('imports a file with a doubtful line only with --yes', async () => {
  const file = cli.file('twice.env', 'A=1\nA=2');
  expect(await importPath(file)).toMatchObject(ending(2, 'appears twice'));
  expect(await cli.stored()).toEqual({});
  await importPath(file, { yes: true });
  expect(await cli.stored()).toEqual({ 'a/A': '"2"' });
});

it.each([
  ['without', importExport],
  ['with', importJson],
])('fails an export %s a prefix that has a key which cannot be stored, unless it may be partial', async (_, run) => {
  const keys = { x: 1, ['k'.repeat(2000)]: 1 };
  expect(await run(keys, { format: 'export', dryRun: true })).toMatchObject(ending(4, 'add --partial'));
  expect(await run(keys, { format: 'export' })).toMatchObject(ending(6, '1 key cannot be stored'));
  expect(await run(keys, { format: 'export', partial: true })).toMatchObject(ending(0, 'Skipped'));
});

it('checks every key against its schema in a dry run, with or without a prefix', async () => {
  const names = Array.from({ length: 200 }, (_, index) => `k${index}`).join(' ');
  await cli.client.putSchema({ prefix: 'a/' }, { maximum: 1 });
  const flags = { dryRun: true };
  expect(await importJson(keysOf(names), flags)).toMatchObject({ code: 0 });
  expect(await importJson({ ...keysOf(names), z: 2 }, flags)).toMatchObject(ending(4, 'a/z'));
  expect(await importExport({ ...keysOf(names, 'a/'), 'a/z': 2 }, flags)).toMatchObject(ending(4, 'a/z'));
  expect(await cli.stored()).toEqual({});
});

it.each([true, false])('writes nothing beside a value that is too large (dry run: %s)', async (dryRun) => {
  expect(await importJson({ a: 1, b: 'x'.repeat(2 ** 20) }, { dryRun })).toMatchObject(ending(4, 'Cannot store "a/b"'));
  expect(await cli.stored()).toEqual({});
});

it('shows values with --diff, unless a schema conceals them', async () => {
  await cli.client.putMany({ 'a/x': 1, 'a/old': null });
  await cli.client.putSchema({ prefix: 'a/db/' }, { writeOnly: true });
  const { out } = await importJson({ x: 2, db: { password: 'secret' } }, { diff: true, prune: true, dryRun: true });
  expect(out).toContain('+ a/db/password\n  + (concealed)\n~ a/x\n  ~ 1 -> 2\n- a/old\n  - null\n');
});

it.each([
  ['a.properties', 'x: #1', {}],
  ['.env', 'x="#1"', {}],
  ['a.json', '{"x": "#1", /* y */}', {}],
  ['a.yaml', 'y: 1\n---\nx: "#1"', { document: [2] }],
])('reads %s as config apply does', async (name, text, flags) => {
  await importPath(cli.file(name, text), flags);
  expect(await cli.stored()).toEqual({ 'a/x': '"#1"' });
});

it('imports an etcd export without values only with --partial', async () => {
  const etcd = { header: { cluster_id: 1 }, kvs: [{ key: btoa('x') }, { key: btoa('y') }] };
  expect(await importJson(etcd)).toMatchObject(ending(2, '--keys-only'));
  expect(await importExport(etcd)).toMatchObject(ending(2, '--keys-only'));
  expect(await cli.stored()).toEqual({});
  await importJson(etcd, { partial: true });
  expect(await cli.stored()).toEqual({ 'a/x': '""', 'a/y': '""' });
});

it('neither writes nor prunes what --exclude matches', async () => {
  const [first = ''] = ['x', '.env', 'db/k.pem', 'tmp/y'].map((name) => cli.file(`plain/${name}`, ''));
  expect(await importPath(dirname(first), { dryRun: true })).toMatchObject(ending(2, '".env"'));
  await cli.client.putMany(keysOf('a/tmp/old a/old a/ a// a/../x'));
  const run = await importPath(dirname(first), { prune: true, exclude: ['./.env', '*.pem', 'tmp/'] });
  expect([run.errors, await cli.stored()]).toEqual([onlyUndo, { 'a/x': '""', 'a/tmp/old': '1' }]);
});

it('imports a template of a .env file', async () => {
  expect(await importPath(dirname(cli.file('template/.env.example', '')))).toMatchObject({ code: 0, errors: '' });
});

describeIf(hasProgram('git'))('in a Git repository', () => {
  function repository(name: string, ignored: string): string {
    const root = dirname(cli.file(`${name}/.gitignore`, ignored));
    execFileSync('git', ['init', '-q', root], { env: { PATH: process.env.PATH } });
    return root;
  }

  it('neither writes nor prunes beside a file that a parent directory ignores, unless that is included', async () => {
    repository('repository', 'local/');
    cli.file('repository/config/local/é', '');
    const folder = dirname(cli.file('repository/config/x', ''));
    await cli.client.putMany(keysOf('a/old a/local/é'));
    const before = await cli.stored();
    expect(await importPath(folder, { prune: true })).toMatchObject(ending(2, '1 file that Git ignores: "local/é"'));
    expect(await cli.stored()).toEqual(before);
    await importPath(folder, { prune: true, includeIgnored: true });
    expect(await cli.stored()).toEqual({ 'a/local/é': '""', 'a/x': '""' });
  });

  it.each([
    ['in a hook', { GIT_DIR: '.git' }],
    ['if Git is missing', { PATH: '' }],
    ['if Git refuses the owner', { GIT_TEST_ASSUME_DIFFERENT_OWNER: '1' }],
  ])('finds an ignored file %s', async (name, variables) => {
    repository(name, '*.key');
    cli.file(`${name}/config/.gitignore`, '!public.key');
    cli.file(`${name}/config/public.key`, '');
    const folder = dirname(cli.file(`${name}/config/private.key`, ''));
    const before = process.env;
    process.env = { ...before, ...variables };
    try {
      expect(await importPath(folder, {})).toMatchObject(ending(2, ': "private.key".'));
    } finally {
      process.env = before;
    }
  });

  it('finds an ignored file behind a link and in a nested repository', async () => {
    const root = repository('outer', '*.pem');
    repository('outer/inner', 'secret');
    cli.file('outer/inner/secret', '');
    symlinkSync(cli.file('outer/key.pem', ''), join(root, 'link'));
    expect(await importPath(root, { exclude: ['*.pem'] })).toMatchObject(ending(2, ': "inner/secret", "link".'));
  });
});
