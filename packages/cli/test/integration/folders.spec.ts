import { readFileSync } from 'node:fs';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, jest } from '@jest/globals';
import type { DeletionPage, Lease } from '../../../../src/shared/protocol/answers.js';
import { rawJson } from '../../../client/src/index.js';
import { restoreFolder } from '../../src/backups/restoring/restore-folder.js';
import type { FolderFlags } from '../../src/backups/restoring/restore-folder.js';
import { deleteKeys } from '../../src/commands/delete.js';
import { rollBack as rollBackKey } from '../../src/config/versions.js';
import { folderName } from '../../src/input.js';
import { PastFolder } from '../../src/recovery/past-folder.js';
import { rollBackFolder } from '../../src/recovery/rollback-folder.js';
import { backupOf } from '../support/backup-of.js';
import { InProcess } from '../support/in-process.js';

let cli: InProcess;

beforeAll(async () => {
  cli = await InProcess.start();
});
afterAll(() => cli.stop());
beforeEach(() => cli.clear());
afterEach(() => {
  jest.restoreAllMocks();
});

const rollBack = (to: number, { prefix = 'a', ...flags }: FolderFlags = {}) =>
  cli.run({ to, ...flags }, (context) => rollBackFolder(context, prefix));
const restore = (backup: Uint8Array, flags?: FolderFlags) =>
  cli.run({ prefix: 'a', ...flags }, (context) =>
    restoreFolder(context, { file: 'f', bytes: Readable.from([backup]) }),
  );
const takeBackup = async () => buffer((await cli.client.backup()).bytes);
const lock = (name: string) => cli.client.request('POST', `/lock/${name}`, { body: { ttl: '1h' } });
const newLease = async () => (await cli.client.request<Lease>('POST', '/lease', { body: { ttl: '1h' } })).lease;
const register = async (key: string) => cli.client.put(key, 'instance', { lease: await newLease() });
const numbered = (count: number) => Array.from({ length: count }, (_, index) => [`a/${index}`, index] as const);
const hourMs = 3_600_000;
const skipWallTime = (ms: number) => jest.spyOn(Date, 'now').mockReturnValue(Date.now() + ms);
const failure = (code: number, text: string) => ({ code, errors: expect.stringContaining(text) });

describe.each(['rollback', 'restore'])('%s --prefix', (command) => {
  /** @returns The command that goes back to this moment. */
  async function remember() {
    const [{ revision }, backup] = [await cli.client.page('none'), await takeBackup()];
    return (flags?: FolderFlags) => (command === 'rollback' ? rollBack(revision, flags) : restore(backup, flags));
  }

  /** Lets another client act between the comparison and the first write. */
  function beforeFirstWrite(act: () => Promise<unknown>): void {
    const txn = cli.client.txn.bind(cli.client);
    jest.spyOn(cli.client, 'txn').mockImplementationOnce((...args) => act().then(() => txn(...args)));
  }

  it('brings values back exactly, in one revision', async () => {
    const exact = rawJson('{ "value": 12345678901234567890.10, "encoding": "base64" }');
    await cli.client.putMany({ 'a/n': exact, 'a/b/é': Uint8Array.of(0, 255), 'a/e': new Uint8Array(), 'a/0': null });
    const [before, recover] = [await cli.stored(), await remember()];
    const { revision } = await cli.client.deletePrefix('a/');
    expect(await recover()).toMatchObject({ code: 0, errors: '' });
    expect(await cli.stored()).toEqual(before);
    expect(await cli.client.page()).toMatchObject({ revision: revision + 1 });
  });

  it('previews, keeps to the folder unless it is literal, and prunes only on request', async () => {
    await cli.client.putMany({ 'a/x': 1, 'ab/x': 1 });
    const recover = await remember();
    await cli.client.putMany({ 'a/x': 2, 'a/new': 2, 'ab/x': 2 });
    const before = await cli.stored();
    expect(await recover({ dryRun: true, prune: true })).toMatchObject({
      out: expect.stringContaining('~ a/x\n- a/new\nWould restore 1 key'),
      errors: '',
    });
    expect(await cli.stored()).toEqual(before);
    await recover();
    expect(await cli.stored()).toEqual({ ...before, 'a/x': '1' });
    const { revision } = await cli.client.page();
    expect((await recover({ literal: true, prune: true })).errors).toContain(
      `a --to ${revision} --literal --endpoints localhost:8091\n`,
    );
    expect(await cli.stored()).toEqual({ 'a/x': '1', 'ab/x': '1' });
  });

  it('counts the keys that had a lease or a TTL that has ended, and neither restores nor prunes them', async () => {
    await cli.client.putMany({ 'a/x': 0, 'a/gone': 1, 'a/same': 1, 'a/permanent': 1, outside: 1 }, { ttl: '1h' });
    await Promise.all([cli.client.put('a/x', 1), lock('a/lock')]);
    const recover = await remember();
    await cli.client.putMany({ 'a/permanent': 2, 'a/gone': 2 });
    await cli.client.put('a/x', 2, { ttl: '1h' });
    await Promise.all(
      ['a/x', 'a/gone', 'a/lock', 'outside'].map((key) => cli.client.deletePrefix(key, { literal: true })),
    );
    skipWallTime(hourMs);
    expect((await recover({ prune: true })).errors).toContain('Skipped 4 keys that had');
    expect(await cli.stored()).toEqual({ 'a/x': '1', 'a/same': '1', 'a/permanent': '2' });
  });

  it('leaves alone the keys that have a lease or TTL now', async () => {
    await cli.client.putMany({ 'a/held': 1, 'a/ttl': 1 });
    const recover = await remember();
    await cli.client.deletePrefix('a/');
    await Promise.all([register('a/held'), lock('a/new'), cli.client.put('a/ttl', 2, { ttl: '1h' })]);
    const { revision } = await cli.client.page();
    const { out, errors } = await recover({ prune: true });
    expect(errors + out).toMatch(/^Kept 3 keys.*\nRestored 0 keys.* 0 unchanged$/);
    expect(await cli.client.page()).toMatchObject({ revision });
  });

  it.each([1, 300])('does not overwrite a registration that is made while it restores %i keys', async (count) => {
    await cli.client.putMany(numbered(count));
    const recover = await remember();
    await cli.client.deletePrefix('a/');
    beforeFirstWrite(() => register('a/0'));
    expect(await recover()).toMatchObject(failure(4, 'Another client changed'));
    expect(await recover()).toMatchObject({ code: 0 });
    expect(await cli.client.getItem('a/0')).toHaveProperty('lease');
    expect(await cli.client.count('a/')).toBe(count);
  });

  it('stops for a key that gets a lease meanwhile, but not for one that is only written', async () => {
    await cli.client.put('a/x', 1);
    const recover = await remember();
    const lease = await newLease();
    for (const [options, value] of [
      [{}, '1'],
      [{ lease }, '3'],
    ] as const) {
      await cli.client.put('a/x', 2);
      beforeFirstWrite(() => cli.client.put('a/x', 3, options));
      await recover();
      expect(await cli.stored()).toEqual({ 'a/x': value });
      jest.restoreAllMocks();
    }
  });

  it('keeps a TTL that a key gets meanwhile', async () => {
    await cli.client.put('a/x', 1);
    const recover = await remember();
    await cli.client.put('a/x', 2);
    beforeFirstWrite(() => cli.client.put('a/x', 3, { ttl: '1h' }));
    await recover();
    expect(await cli.client.getItem('a/x')).toMatchObject({ version: 4, remainingMs: expect.any(Number) });
  });

  it('restores several pages, and values of the largest size', async () => {
    await cli.client.putMany(numbered(5100));
    await cli.client.put('a/bytes', new Uint8Array(2 ** 20).fill(255));
    await cli.client.put('a/text', 'x'.repeat(2 ** 20 - 2));
    const recover = await remember();
    await cli.client.deletePrefix('a/');
    await recover();
    expect((await recover()).out).toContain('5102 unchanged');
    await cli.client.deletePrefix('a/');
  });

  it('obeys the schemas, and conceals what they conceal', async () => {
    await cli.client.putMany({ 'a/password': 'hunter2', 'a/host': 'db1' });
    const recover = await remember();
    await cli.client.deletePrefix('a/');
    await cli.client.putSchema({ key: 'a/password' }, { writeOnly: true });
    const { out } = await recover({ dryRun: true, diff: true });
    expect([out.includes('db1'), out.includes('hunter2')]).toEqual([true, false]);
    await cli.client.putSchema({ key: 'a/host' }, { type: 'number' });
    for (const dryRun of [true, false]) {
      expect(await recover({ dryRun })).toMatchObject(failure(4, 'schema'));
    }
    expect(await cli.stored()).toEqual({});
  });

  it('refuses an empty folder and an empty prefix', async () => {
    const recover = await remember();
    await cli.client.put('a/x', 1);
    expect(await recover({ prune: true })).toMatchObject(failure(3, '"a/" has no keys'));
    expect(await recover({ prefix: '' })).toMatchObject(failure(2, 'needs a folder'));
    expect(await cli.stored()).toEqual({ 'a/x': '1' });
  });
});

describe('restore --prefix with the name of a key', () => {
  it.each([1, Uint8Array.of(255)])('restores only that key to %j, and says how to undo that', async (value) => {
    await Promise.all([cli.client.putMany({ a: value, 'a-eu': 1 }), lock('a/lock')]);
    const [saved, backup] = [await cli.stored(), await takeBackup()];
    const { revision } = await cli.client.putMany({ a: 2, 'a-eu': 2, 'a-us': 2, 'a/new': 2 });
    const before = await cli.stored();
    expect((await restore(backup, { prune: true })).errors).toContain(
      `raftctl rollback a --to ${revision} --endpoints`,
    );
    expect(await cli.stored()).toEqual({ ...before, a: saved.a });
    expect((await restore(backup)).out).toContain('1 unchanged');
    await cli.run({ to: revision }, (context) => rollBackKey(context, 'a'));
    expect(await cli.stored()).toEqual(before);
  });

  it('offers no undo if the history has lost the replaced value', async () => {
    await cli.client.put('a', 2);
    const history = cli.client.history.bind(cli.client);
    jest.spyOn(cli.client, 'history').mockImplementation((_key, options) => history('unknown', options));
    expect((await restore(await backupOf('c', ['a']))).errors).toMatch(/^If this was a mistake: .* only a backup/);
  });

  it('brings a deleted key back, unless the name ends with a slash', async () => {
    const backup = await backupOf('c', ['a', 'a-eu']);
    expect(await restore(backup, { prefix: 'a/' })).toMatchObject(failure(3, 'has no keys'));
    expect(await restore(backup)).toMatchObject({ code: 0, errors: '' });
    expect(await cli.stored()).toEqual({ a: '1' });
  });

  it('refuses a name that is also a folder, unless it ends with a slash', async () => {
    const backup = await backupOf('c', ['a', 'a/x']);
    expect(await restore(backup)).toMatchObject(failure(2, 'both the key "a" and a folder'));
    expect(await cli.stored()).toEqual({});
    await restore(backup, { prefix: 'a/' });
    expect(await cli.stored()).toEqual({ 'a/x': '1' });
  });

  it('neither restores a key whose TTL has ended, nor overwrites one with a TTL', async () => {
    await cli.client.put('a', 2, { ttl: '1h' });
    const backup = await takeBackup();
    skipWallTime(hourMs);
    expect(await restore(backup)).toMatchObject(failure(3, 'only 1 key with a lease or an expired'));
    expect((await restore(await backupOf('c', ['a']))).errors).toContain('Kept 1 key');
    expect(await cli.stored()).toEqual({ a: '2' });
  });
});

describe('restore --prefix of keys with a TTL', () => {
  const minutesLeft = async (key: string) => Math.ceil(((await cli.client.getItem(key))?.remainingMs ?? NaN) / 60_000);

  async function backUpAndDelete(values: Parameters<typeof cli.client.putMany>[0]) {
    await cli.client.putMany(values, { ttl: '3h' });
    const backup = await takeBackup();
    await cli.clear();
    return backup;
  }

  it.each([
    ['a key', [['a', 1]]],
    ['a folder', numbered(2)],
    ['a folder that needs several transactions', numbered(200)],
  ] as const)('gives %s the time that is left', async (_what, values) => {
    const backup = await backUpAndDelete(values);
    skipWallTime(hourMs);
    expect((await restore(backup, { dryRun: true, diff: true })).out).toContain(`${values.length} added`);
    expect(await cli.stored()).toEqual({});
    expect(await restore(backup)).toMatchObject({ code: 0, errors: '' });
    expect(await Promise.all(values.map(([key]) => minutesLeft(key)))).toEqual(values.map(() => 120));
  });

  it('gives the TTL back to a key that has become permanent', async () => {
    const backup = await backUpAndDelete({ 'a/x': 1 });
    await cli.client.put('a/x', 1);
    expect((await restore(backup)).out).toContain('1 changed');
    expect(await minutesLeft('a/x')).toBe(180);
  });

  it('leaves out a key that has less than the shortest TTL left when it is written', async () => {
    const folder = new PastFolder('a/', 'backup');
    folder.add({ key: 'a/x', json: '1' }, performance.now() + 999);
    expect(await cli.run({}, (context) => folder.writeBack(context))).toMatchObject({ code: 0 });
    expect(await cli.stored()).toEqual({});
  });

  it('refuses to prune for a folder without permanent keys', async () => {
    const backup = await backUpAndDelete({ 'a/x': 1 });
    await cli.client.put('a/y', 1);
    expect(await restore(backup, { prune: true })).toMatchObject(failure(3, 'Omit --prune'));
    expect(await cli.stored()).toEqual({ 'a/y': '1' });
  });

  it('refuses a name that is both such a key and such a folder', async () => {
    expect(await restore(await backUpAndDelete({ a: 1, 'a/x': 1 }))).toMatchObject(failure(2, 'both the key'));
  });
});

it('refuses a second --prefix that would replace the first', () => {
  expect(() => folderName('b', folderName('a'))).toThrow('once for each');
  expect(folderName('a', folderName('a'))).toBe('a');
});

it('refuses a revision in the future, and points to backups for one before a restore', async () => {
  const { revision } = await cli.client.put('a/x', 1);
  expect(await rollBack(revision + 1)).toMatchObject(failure(3, `only at revision ${revision}`));
  const backup = await takeBackup();
  await cli.client.restore(() => Readable.from([backup]));
  for (const to of [revision, revision + 1000]) {
    expect(await rollBack(to)).toMatchObject(failure(4, 'raftctl restore LOCATION --prefix'));
  }
});

it('rolls a folder back around its erased keys, and prunes none of them', async () => {
  const { revision } = await cli.client.putMany({ 'a/closed': 1, 'a/leak': 1, 'a/b/x': 1, 'a/z': 1 });
  await cli.client.deletePrefix('a/');
  await cli.client.putMany({ 'a/leak': 2, 'a/new': 2 });
  await cli.client.erase('a/closed');
  await cli.client.erase('a/leak');

  expect(await rollBack(revision, { prune: true })).toMatchObject({
    code: 0,
    errors: expect.stringContaining('Skipped 2 erased keys, such as "a/closed".'),
  });
  expect(await cli.stored()).toEqual({ 'a/b/x': '1', 'a/leak': '2', 'a/z': '1' });
});

it('holds at most 100,000 keys', () => {
  const folder = new PastFolder('a/', 'history');
  for (const [key] of numbered(100_000)) {
    folder.add({ key, json: '1' });
  }
  expect(() => {
    folder.add({ key: 'a/more', json: '1' });
  }).toThrow('each subfolder');
});

it('writes nothing from a backup that is damaged after the folder', async () => {
  const backup = await backupOf('c', ['a/x']);
  for (const damaged of [backup.subarray(0, -1), Buffer.from(backup).fill(0, backup.length - 8)]) {
    expect(await restore(damaged)).toMatchObject(failure(4, 'the backup cannot be used'));
  }
  expect(await cli.stored()).toEqual({});
  await restore(backup);
  expect(await cli.stored()).toEqual({ 'a/x': '1' });
});

it('conceals a value whose schema only the backup has', async () => {
  await cli.client.putSchema({ prefix: 'a/db/' }, { writeOnly: true });
  await cli.client.putMany({ 'a/db/password': 'hunter2', 'a/host': 'db1' });
  const backup = await takeBackup();
  await cli.clear();
  const { out } = await restore(backup, { diff: true });
  expect([out.includes('db1'), out.includes('hunter2')]).toEqual([true, false]);
});

it.each(['0.2.0', '0.3.0', '0.4.0', '0.5.0', '0.6.0', '0.7.0'])(
  'reads the same keys from a backup of %s as a full restore',
  async (version) => {
    const backup = readFileSync(`test/support/golden/${version}/alone.backup`);
    await cli.client.restore(() => Readable.from([backup]));
    const whole = await cli.stored();
    await cli.clear();
    for (const prefix of new Set(Object.keys(whole).map((key) => Array.from(key)[0]))) {
      await restore(backup, { prefix, literal: true });
    }
    expect(await cli.stored()).toEqual(whole);
  },
);

it('promises no undo for a folder that had only expiring keys', async () => {
  await lock('jobs/nightly');
  const { errors } = await cli.run({ prefix: true }, (context) => deleteKeys(context, ['jobs/']));
  expect(errors).toContain('a rollback cannot restore them');
});

it('pages through the deleted keys that were permanent and are still missing', async () => {
  await Promise.all([lock('d/1'), cli.client.putMany({ 'd/2': 1, 'd/3': 1, 'd/4': 1, d0: 1 })]);
  const { revision } = await cli.client.deletePrefix('d', { literal: true });
  await cli.client.put('d/3', 1);
  const page = (query: string) => cli.client.request<DeletionPage>('GET', `/key?prefix=d/&deleted=true&${query}`);
  expect(await page('limit=2')).toMatchObject({ deletions: [{ key: 'd/2', revision, token: null }], next: 'd/2' });
  expect(await page('after=d/2')).toMatchObject({ deletions: [{ key: 'd/4' }], next: null });
  await expect(page('revision=1')).rejects.toMatchObject({ code: 'INVALID_PARAMETER' });
});
