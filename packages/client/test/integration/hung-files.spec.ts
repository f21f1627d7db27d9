import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as realPause } from 'node:timers/promises';
import { afterAll, afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { FileQueue } from '../../../../src/shared/io/file-queue.js';
import { hangFile } from '../../../../test/support/hung-file.js';
import { ConfigCopy } from '../../src/nestjs/config/config-copy.js';
import { startVirtualClock, stopVirtualClock } from '../support/clock.js';
import { scriptedClient, useVirtualTime } from '../support/scripted-client.js';

const folder = mkdtempSync(join(tmpdir(), 'raftdb-hung-'));

beforeEach(() => {
  useVirtualTime();
});

afterEach(() => {
  stopVirtualClock();
});

afterAll(() => {
  rmSync(folder, { recursive: true });
});

/** Waits for real I/O, which virtual time does not advance. */
async function untilReleased(): Promise<void> {
  while (FileQueue.blockedPaths.length > 0) {
    await stat(folder);
  }
  await FileQueue.drainAll();
}

it('a hung tokenFile is named in errors, leaves threads to the application, and is used once it responds', async () => {
  const tokenFile = join(folder, 'token');
  const release = hangFile(tokenFile);
  const { client } = scriptedClient(() => Response.json({}), { tokenFile });
  const failure = client.ready({ timeoutMs: 60_000 }).catch(String);
  await jest.advanceTimersByTimeAsync(61_000);
  await stat(folder);
  release('app.secret');
  await untilReleased();
  expect(await failure).toContain(`${tokenFile} has not responded`);
  await expect(client.ready()).resolves.toBeUndefined();
});

it('a hung copyFile holds up no update, and gets the latest values once it responds', async () => {
  const file = join(folder, 'copy');
  const release = hangFile(file);
  const copy = new ConfigCopy(file, { key: 'flags' }, JSON);
  const failures = [copy.read().catch(String)];
  await jest.advanceTimersByTimeAsync(5000);
  failures.push(...[1, 2, 3].map((version) => copy.write([['flags', { version }]]).catch(String)));
  const messages = await Promise.all(failures);
  release('{}');
  await untilReleased();
  expect(messages).toEqual(Array(4).fill(expect.stringContaining(`${file} has not responded`)));
  expect(readFileSync(file, 'utf8')).toBe('{"version":3}');
});

it('a slow file takes no time on the clock that advances by itself, so it does not count as hung', async () => {
  startVirtualClock();
  const startMs = Date.now();
  await new FileQueue().run('slow', () => realPause(20));
  expect(Date.now() - startMs).toBe(0);
});
