import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { BackupReader } from '../../../../src/backup-format/backup-reader.js';
import { describeIf, hasProgram } from '../../../../test/support/optional.js';
import { exactJson } from '../../../client/src/index.js';
import { restore } from '../../src/backups/restoring/restore.js';
import type { RestoreFlags } from '../../src/backups/restoring/restore.js';
import { save } from '../../src/backups/saving/save.js';
import type { SaveFlags } from '../../src/backups/saving/save.js';
import { newAgeKey } from '../support/age-keys.js';
import type { AgeKey } from '../support/age-keys.js';
import { InProcess } from '../support/in-process.js';

let cli: InProcess;
let key: AgeKey;
let otherKey: AgeKey;
let series: string;
let file: string;

const backUp = (to: string, flags: SaveFlags = {}, by = cli) =>
  by.run({ recipient: key.recipient, ...flags }, (context) => save(context, to));
const restoreFrom = (from: string, flags: RestoreFlags = {}) =>
  cli.run({ yes: true, identityFile: [key.identityFile], ...flags }, (context) => restore(context, from));
const failed = (code: number, message: RegExp) => ({ code, errors: expect.stringMatching(message) });
const plain = { recipient: undefined };
const state = async () => JSON.parse(exactJson.stringify(await cli.client.get('app/state'))) as unknown;

beforeAll(async () => {
  cli = await InProcess.start();
  [key, otherKey] = [await newAgeKey(join(cli.folder, 'key')), await newAgeKey(join(cli.folder, 'other'))];
});

afterAll(() => cli.stop());

beforeEach(async () => {
  series = mkdtempSync(join(cli.folder, 'series-'));
  file = `${series}.backup`;
  await cli.clear();
  await cli.client.putMany({ 'app/state': 'as saved', large: 'x'.repeat(600_000) });
  expect(await backUp(file)).toMatchObject({ code: 0, errors: '' });
  await cli.client.put('app/state', 'later');
});

describe('restoring', () => {
  it.each<RestoreFlags>([{}, { prefix: 'app' }])('brings back what the file does not show, with %j', async (flags) => {
    expect(readFileSync(file, 'latin1')).not.toMatch(/as saved|app\/state/);
    expect(await restoreFrom(file, { ...flags, dryRun: true })).toMatchObject({
      code: 0,
      out: expect.stringContaining('Would restore'),
    });
    expect(await state()).toBe('later');
    expect(await restoreFrom(file, flags)).toMatchObject({ code: 0 });
    expect(await state()).toBe('as saved');
  });

  it('accepts the key of any recipient, however its file was saved', async () => {
    await backUp(file, { recipient: [` ${otherKey.recipient[0].toUpperCase()}\r`, ...key.recipient] });
    const identityFile = join(series, 'windows');
    writeFileSync(identityFile, `\ufeff# key\r\n\r\n ${otherKey.identity.toLowerCase()} \r\n`, 'utf16le');
    expect([await restoreFrom(file), await restoreFrom(file, { identityFile: [identityFile] })]).toMatchObject([
      { code: 0 },
      { code: 0 },
    ]);
  });

  it('tries the keys of all identity files', async () => {
    expect(await restoreFrom(file, { identityFile: [key.identityFile, otherKey.identityFile] })).toMatchObject({
      code: 0,
    });
  });

  it('raises the revision by --bump-revision, but not out of range', async () => {
    const { revision } = await cli.client.put('app/state', 'later');
    expect((await restoreFrom(file, { bumpRevision: 5e14 })).out).toContain(`at revision ${revision + 5e14}.`);
    for (let count = 0; count < 7; count += 1) {
      await restoreFrom(file, { bumpRevision: 1e15 });
    }
    expect(await restoreFrom(file, { bumpRevision: 1e15 })).toMatchObject(failed(4, /too high/));
  });

  it.each<[string, () => string | undefined, number, RegExp]>([
    ['no key', () => undefined, 2, /is encrypted.*--identity-file/],
    ['another key', () => otherKey.identityFile, 1, /no key in --identity-file decrypts it/],
    ['a mistyped key', () => cli.file('typo', key.identity.slice(0, -1)), 2, /Line 1 .* not a valid/],
    ['the public key', () => cli.file('public', key.recipient[0]), 2, /is a public key/],
    ['an empty file', () => cli.file('empty', ''), 2, /contains no key/],
    ['the key in place of its file', () => key.identity, 2, /cannot be read \(ENOENT/],
  ])('explains %s, and prints no key', async (_name, identityFile, code, message) => {
    const path = identityFile();
    const run = await restoreFrom(file, { identityFile: path === undefined ? undefined : [path] });
    expect(run).toMatchObject(failed(code, message));
    expect(run.errors.toUpperCase()).not.toContain(key.identity.slice(20, 40));
    expect(await state()).toBe('later');
  });

  const flip = (place: number) => (bytes: Buffer) => bytes.with(place, (bytes.at(place) ?? 0) ^ 1);
  it.each<[string, (bytes: Buffer) => Uint8Array]>([
    ['an altered label', flip(40)],
    ['a wrong bit in the middle', flip(300_000)],
    ['a wrong last bit', flip(-1)],
    ['half a header', (bytes) => bytes.subarray(0, 100)],
    ['a missing last byte', (bytes) => bytes.subarray(0, -1)],
    ['an additional byte', (bytes) => Buffer.concat([bytes, Buffer.from('\n')])],
  ])('changes nothing after %s, and says so', async (_name, damage) => {
    writeFileSync(file, damage(readFileSync(file)));
    for (const flags of [{}, { prefix: 'app' }, { dryRun: true }]) {
      expect(await restoreFrom(file, flags)).toMatchObject(failed(1, /damaged or truncated.*\nNothing was changed/));
    }
    expect(await state()).toBe('later');
  });

  it('is explained by a node that gets the encrypted file', async () => {
    await expect(cli.client.restore(() => ReadableStream.from([readFileSync(file)]))).rejects.toThrow(
      /encrypted.*age --decrypt/,
    );
  });
});

describe('backing up', () => {
  it.each(['', '\ufeff', '\ufffd\ufffd'])('encrypts to every key of a recipients file (%#)', async (mark) => {
    const text = `${mark}# ours\r\n${key.recipient[0]}\r\n\r\n# in the safe\n${otherKey.recipient[0]}\n`;
    expect(await backUp(file, { recipient: [text] })).toMatchObject({ code: 0 });
    for (const { identityFile } of [key, otherKey]) {
      expect(await restoreFrom(file, { identityFile: [identityFile], dryRun: true })).toMatchObject({ code: 0 });
    }
    expect(await backUp(file, { recipient: [`${text}age1typo`] })).toMatchObject(failed(2, /^Line 6 of --recipient/));
  });

  it('refuses an invalid recipient without printing it', async () => {
    for (const given of ['', '# nobody', key.recipient[0].slice(0, -1), key.identity]) {
      const run = await backUp(series, { recipient: [given] });
      expect(run).toMatchObject(failed(2, /^--recipient is [a-z ]+\. Pass the key/));
    }
    expect(readdirSync(series)).toEqual([]);
  });

  const pem = '-----BEGIN EC PRIVATE KEY-----\nAAAA\n-----END EC PRIVATE KEY-----\n';
  it.each<[string, () => string]>([
    ['private key', () => key.identity],
    ['private key', () => `# ${'é'.repeat(3000)}\r\n\r\n ${key.identity.toLowerCase()}\r\n`],
    ['private key', () => pem],
    ['private key', () => `Bag Attributes\n${pem}`],
    ['token', () => `${'0f'.repeat(16)}\r\n`],
    ['token', () => `${'i'.repeat(12)}.${'s'.repeat(43)}`],
  ])('does not replace a %s in any encoding (%#)', async (secret, text) => {
    await cli.client.delete('large');
    const marked = `\ufeff${text()}`;
    for (const bytes of [Buffer.from(text(), 'latin1'), Buffer.from(marked), Buffer.from(marked, 'utf16le')]) {
      writeFileSync(file, bytes);
      expect(await backUp(file, plain)).toMatchObject(failed(1, new RegExp(`appears to hold a ${secret}`)));
      expect(readFileSync(file).equals(bytes)).toBe(true);
    }
  });

  it('replaces other files, and a backup that has a private key as a value', async () => {
    await cli.client.put('large', Buffer.from(`\n${pem}`));
    for (const text of ['old', 'a note that is longer than a root secret', JSON.stringify({ a: 'x'.repeat(40) })]) {
      writeFileSync(file, text);
      expect(await backUp(file, plain)).toMatchObject({ code: 0 });
    }
    expect(await backUp(file, plain)).toMatchObject({ code: 0 });
  });

  it('stops encrypting a location only with --force', async () => {
    await backUp(series);
    for (const location of [file, series]) {
      expect(await backUp(location, plain)).toMatchObject(failed(1, /is encrypted.*--recipient.*--force/));
      expect([await backUp(location, { ...plain, force: true }), await backUp(location, plain)]).toMatchObject([
        { code: 0 },
        { code: 0 },
      ]);
    }
  });

  it('deletes old backups without the private key, but none with data in favor of empty ones', async () => {
    await backUp(series, plain);
    await backUp(series);
    await backUp(series);
    expect((await backUp(series, { keep: 2 })).out).toContain('deleted 2 old backups');
    const withData = readdirSync(series);
    await cli.clear();
    await backUp(series, { keep: 1 });
    await backUp(series, { keep: 1 });
    expect(readdirSync(series)).toEqual([...withData, expect.any(String)]);
    expect(await restoreFrom(`${series}/latest`)).toMatchObject(failed(4, /latest backup has no permanent keys/));
  });

  it('lets no empty cluster replace or hide a backup, even if many expiring keys precede its data', async () => {
    for (let index = 0; index < 6; index += 1) {
      await cli.client.put(`a/${index}`, 'x'.repeat(1_000_000), { ttl: '1h' });
    }
    expect([await backUp(file), await backUp(series)]).toMatchObject([{ code: 0 }, { code: 0 }]);
    const empty = await InProcess.start();
    const runs = [await backUp(file, {}, empty), await backUp(series, { keep: 1 }, empty)];
    await empty.stop();
    expect(runs).toMatchObject([failed(1, /Restore it first/), failed(1, /Restore it first/)]);
    expect((await restoreFrom(series, { dryRun: true })).out).toMatch(/Would restore 8 keys.*Skipped 0/);
    expect((await restoreFrom(series)).out).toMatch(/Restored 8 keys.*Skipped 0/);
  });

  it('counts a backup with only expiring keys as empty', async () => {
    await backUp(file);
    await cli.clear();
    await cli.client.put('sent', true, { ttl: '1h' });
    expect(await backUp(file)).toMatchObject(failed(1, /no permanent keys/));
  });

  it('writes plain backups that version 0.5.0 reads', async () => {
    const bytes = await buffer((await cli.client.backup()).bytes);
    const reader = new BackupReader();
    Array.from(reader.add(bytes));
    expect([bytes[7], reader.end().level]).toEqual([2, 7]);
  });
});

describeIf(hasProgram('age'))('the age program', () => {
  const decrypted = () => execFileSync('age', ['--decrypt', '--identity', key.identityFile, file]);

  it('decrypts a backup into one that a node restores', async () => {
    await cli.client.restore(() => ReadableStream.from([decrypted()]));
    expect(await state()).toBe('as saved');
  });

  it('decrypts into a pipe that raftctl restores', async () => {
    const pipe = join(series, 'pipe');
    execFileSync('mkfifo', [pipe]);
    const [run] = await Promise.all([restoreFrom(pipe), writeFile(pipe, decrypted())]);
    expect([run.code, await state()]).toEqual([0, 'as saved']);
  });

  it.each([[[]], [['--armor']]])(
    'with %j writes files that raftctl restores, and never deletes, replaces or hides',
    async (flags) => {
      const foreign = join(series, 'raftdb-2020-01-31T02-00-00.000Z.backup');
      execFileSync('age', [...flags, '--recipient', key.recipient[0], '--output', foreign], { input: decrypted() });
      await cli.clear();
      expect(await backUp(series, { keep: 1 })).toMatchObject(failed(1, /Restore it first/));
      expect(await restoreFrom(series)).toMatchObject({ code: 0 });
      expect(await state()).toBe('as saved');
      expect(await backUp(foreign)).toMatchObject(failed(1, /may have data/));
      expect(await backUp(series, { keep: 1 })).toMatchObject({ code: 0 });
      expect(existsSync(foreign)).toBe(true);
    },
  );
});
