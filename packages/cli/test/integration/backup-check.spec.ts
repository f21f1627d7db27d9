import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Encrypter } from 'age-encryption';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { list } from '../../src/backups/list.js';
import type { ListFlags } from '../../src/backups/list.js';
import { save } from '../../src/backups/saving/save.js';
import type { SaveFlags } from '../../src/backups/saving/save.js';
import { backupName } from '../../src/backups/series.js';
import { newAgeKey } from '../support/age-keys.js';
import { backupOf } from '../support/backup-of.js';
import { InProcess } from '../support/in-process.js';

type Kind = 'plain' | 'encrypted' | 'empty' | 'emptyEncrypted' | 'unlabelled' | 'of1970';

let cli: InProcess;
let backups: Readonly<Record<Kind, Uint8Array>>;
let withKey: ListFlags;
let withOtherKey: ListFlags;

beforeAll(async () => {
  cli = await InProcess.start();
  const { recipient, identityFile } = await newAgeKey(join(cli.folder, 'key'));
  withKey = { identityFile: [identityFile] };
  withOtherKey = { identityFile: [(await newAgeKey(join(cli.folder, 'other'))).identityFile] };
  const take = async (flags: SaveFlags = {}): Promise<Buffer> => {
    const file = join(cli.folder, 'one.backup');
    await cli.run({ ...flags, force: true }, (context) => save(context, file));
    return readFileSync(file);
  };
  await cli.client.put('session', 1, { ttl: '1h' });
  const [empty, emptyEncrypted] = [await take(), await take({ recipient })];
  await cli.client.putMany({ a: 'x'.repeat(600_000), b: 'x'.repeat(600_000) });
  const [plain, encrypted] = [await take(), await take({ recipient })];
  const encrypter = new Encrypter();
  encrypter.addRecipient(recipient[0]);
  const [unlabelled, of1970] = [await encrypter.encrypt(plain), await backupOf('old', ['a'])];
  backups = { plain, encrypted, empty, emptyEncrypted, unlabelled, of1970 };
});

afterAll(() => cli.stop());

const hoursAgo = (hours: number): string => backupName(new Date(Date.now() - hours * 3_600_000));
const ended = (code: number, message: string) => ({ code, errors: expect.stringContaining(message) });

function run(files: Readonly<Record<string, Uint8Array>>, flags: ListFlags) {
  const series = mkdtempSync(join(cli.folder, 'series-'));
  Object.entries(files).forEach(([name, bytes]) => {
    writeFileSync(join(series, name), bytes);
  });
  return cli.run(flags, (context) => list(context, series));
}

/** Checks a series in which a good backup precedes this one. */
const check = (newest: Uint8Array, flags: ListFlags = {}) =>
  run({ [hoursAgo(2)]: backups.plain, [hoursAgo(1)]: newest }, { check: true, ...flags });

it.each<[Kind, number, string, number, string]>([
  ['plain', 0, 'has data and is whole', 0, 'has data and is whole'],
  ['encrypted', 0, 'Only the label was checked', 0, 'has data and is whole'],
  ['unlabelled', 1, 'only with --identity-file', 0, 'has data and is whole'],
  ['empty', 1, 'no permanent keys', 1, 'no permanent keys'],
  ['emptyEncrypted', 1, 'no permanent keys', 1, 'no permanent keys'],
  ['of1970', 1, 'taken at 1970', 1, 'taken at 1970'],
])('checks a backup that is %s, without and with a key', async (kind, code, message, keyCode, keyMessage) => {
  expect(await check(backups[kind])).toMatchObject(ended(code, message));
  expect(await check(backups[kind], withKey)).toMatchObject(ended(keyCode, keyMessage));
});

it.each<[string, (bytes: Uint8Array) => Uint8Array]>([
  ['lacks its last byte', (bytes) => bytes.subarray(0, -1)],
  ['has no bytes', () => new Uint8Array()],
  ['has a changed byte', (bytes) => bytes.map((byte, index) => (index === bytes.length - 1000 ? byte ^ 1 : byte))],
  ['has bytes after its end', (bytes) => Buffer.concat([bytes, Buffer.from('x')])],
])('fails if the newest backup %s', async (_what, damage) => {
  expect(await check(damage(backups.plain))).toMatchObject(ended(1, 'fails the check'));
  expect(await check(damage(backups.encrypted), withKey)).toMatchObject(ended(1, 'fails the check'));
});

it('fails if the key does not decrypt the newest backup', async () => {
  expect(await check(backups.encrypted, withOtherKey)).toMatchObject(ended(1, 'no key in --identity-file'));
});

it.each<[number, string | undefined, number, string]>([
  [25, undefined, 0, 'young enough'],
  [27, undefined, 1, 'older than --max-age'],
  [27, '2d', 0, 'young enough'],
  [2, '1h', 1, 'older than --max-age'],
  [-0.05, undefined, 0, 'young enough'],
  [-3, undefined, 1, 'in the future'],
])('a backup from %d hours ago with --max-age %s exits with %d', async (hours, maxAge, code, message) => {
  const result = await run({ [hoursAgo(hours)]: backups.plain }, { check: true, maxAge });
  expect(result).toMatchObject(ended(code, message));
});

it('fails for a name that has no date, and for a location without a series', async () => {
  const checkOne = (name: string) => run({ [name]: backups.plain }, { check: true });
  expect(await checkOne('raftdb-2020-13-01T00-00-00.000Z.backup')).toMatchObject(ended(1, 'invalid'));
  expect(await checkOne('copy.backup')).toMatchObject(ended(3, 'There is no backup'));
});

it.each<[ListFlags, string]>([
  [{ maxAge: '26h' }, 'need --check'],
  [{ identityFile: ['key'] }, 'need --check'],
  [{ check: true, maxAge: '26' }, '--max-age must be a duration with a unit'],
])('refuses %j', async (flags, message) => {
  expect(await run({}, flags)).toEqual({ ...ended(2, message), out: '' });
});
