import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, it, jest } from '@jest/globals';
import { Logger } from '@nestjs/common';
import type { Settings } from '../../platform/config/table/settings.js';
import { MembersFile } from './members-file.js';

let folder: string;

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'raftdb-members-'));
});

afterEach(() => {
  jest.restoreAllMocks();
});

afterAll(() => {
  rmSync(folder, { recursive: true });
});

/** What the node `id` knows after its first look at a file with this text; null: there is no file, nor a setting. */
async function look(id: string, text: string | Buffer | null, isThere = true): Promise<MembersFile> {
  const path = join(folder, `${id}-members`);
  if (text !== null && isThere) {
    writeFileSync(path, text);
  }
  const options: Partial<Settings> = { id, membersFile: text === null ? null : path };
  const file = new MembersFile(options as Settings);
  if (file.intervalMs !== null) {
    await file.run();
  }
  return file;
}

it('says who has a place', async () => {
  const file = await look('db-2', '3\n');
  expect([file.count, file.hasPlace, file.hasNoPlaceFor('db-3'), file.hasNoPlaceFor('db-2')]).toEqual([
    3,
    true,
    true,
    false,
  ]);
  expect((await look('db-3', '3')).hasPlace).toBe(false);
});

it('reads the UTF-16 that PowerShell writes', async () => {
  expect((await look('db-2', Buffer.from('\ufeff3\r\n', 'utf16le'))).count).toBe(3);
});

it('gives a node without an ordinal no place, and keeps nobody out over it', async () => {
  const file = await look('node01', '1');
  expect([file.count, file.hasPlace, file.hasNoPlaceFor('db-7'), file.hasNoPlaceFor('node01')]).toEqual([
    1,
    false,
    false,
    false,
  ]);
});

it.each([
  ['is missing', '3', false, 'ENOENT: no such file or directory'],
  ['is empty', '', true, 'holds "" instead of a number of members'],
  ['is garbled', 'few\nor many', true, 'holds "few or many" instead of a number of members'],
])('says nothing where the file %s, and tells it once', async (what, text, isThere, line) => {
  const warn = jest.spyOn(Logger.prototype, 'warn').mockReturnValue();
  jest.useFakeTimers({ advanceTimers: true, doNotFake: ['nextTick', 'setImmediate'] });
  const file = await look(`${what.replaceAll(' ', '')}-0`, text, isThere);
  await jest.advanceTimersByTimeAsync(3000);
  jest.useRealTimers();
  expect([file.isGiven, file.count, file.hasPlace, file.hasNoPlaceFor('x-9')]).toEqual([true, null, false, false]);
  expect(warn.mock.calls).toEqual([[expect.stringContaining(line)]]);
});

it('is not looked at where it is not given', async () => {
  const file = await look('db-0', null);
  expect([file.isGiven, file.count]).toEqual([false, null]);
});

it('an announced size overrides the file for three minutes', async () => {
  const file = await look('db-2', '3');
  const now = jest.spyOn(performance, 'now').mockReturnValue(0);
  const stateAt = async (ms: number): Promise<unknown[]> => {
    now.mockReturnValue(ms);
    await file.run();
    return [file.count, file.hasPlace, file.isLeaving, file.isDraining];
  };
  file.announce({ members: 1, drainOnly: true });
  expect(await stateAt(179_000)).toEqual([1, false, true, true]);
  expect(await stateAt(180_000)).toEqual([3, true, false, false]);
});
