import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { at } from '../../../src/lib/assert.js';
import { raiseLevel, startHttp } from '../../support/http/http-harness.js';
import type { HttpHarness } from '../../support/http/http-harness.js';
import { blocksOf } from '../../support/documented-commands.js';
import { itWith } from '../../support/optional.js';

let http: HttpHarness;
let origin: string;
let page: string;
let folder: string;

beforeAll(async () => {
  http = await startHttp();
  raiseLevel(http.store);
  await http.app.listen(0, '127.0.0.1');
  origin = await http.app.getUrl();
  page = await readFile(new URL('../../../docs/reference/locks.md', import.meta.url), 'utf8');
  folder = await mkdtemp(join(tmpdir(), 'raftdb-locks-'));
});

afterAll(async () => {
  await http.close();
  await rm(folder, { recursive: true });
});

/** The code after a heading of the page. */
function codeUnder(heading: string, language: string): string {
  const [, section = ''] = page.split(`## ${heading}\n`);
  return at(at(section.split(`\`\`\`${language}\n`), 1).split('```'), 0);
}

test('the program for Node writes under its lock, and gives it back', async () => {
  const figures = createServer((_request, response) => response.end('[1, 2]')).listen(0, '127.0.0.1');
  await once(figures, 'listening');
  const addresses = [
    ['localhost:8091,localhost:8092,localhost:8093', origin],
    ['localhost:8080', `127.0.0.1:${(figures.address() as AddressInfo).port}`],
  ] as const;
  const program = addresses.reduce(
    (text, [documented, real]) => {
      expect(text).toContain(documented);
      return text.replace(documented, real);
    },
    codeUnder('A lock in Node', 'js'),
  );
  await promisify(execFile)(process.execPath, ['--input-type=module', '--eval', program]);
  figures.close();
  expect((await http.app.inject('/key/report')).json()).toEqual({ report: [1, 2] });
  expect(http.store.read().locks.holder('locks/report')).toBeNull();
});

itWith('curl')('the script runs the job once a day', async () => {
  const script = codeUnder('A job with curl alone', 'sh').replace('localhost:8091', new URL(origin).host);
  await writeFile(join(folder, 'nightly'), '#!/bin/sh\necho done >> log\n', { mode: 0o755 });
  for (let run = 0; run < 2; run += 1) {
    await promisify(execFile)('sh', ['-c', script], { cwd: folder });
  }
  expect(await readFile(join(folder, 'log'), 'utf8')).toBe('done\n');
  const held = await http.app.inject({ method: 'POST', url: '/lock/locks/nightly', payload: { ttl: '1m' } });
  expect(held.statusCode).toBe(200);
  expect(await promisify(execFile)('sh', ['-c', script], { cwd: folder })).toMatchObject({ stdout: '' });
});

itWith('curl')('the commands for locks and leases work as they are written', async () => {
  const commands = ['Acquire and release a lock', 'Keys that expire'].flatMap((heading) =>
    blocksOf('docs/reference/locks.md', { language: 'sh', heading }),
  );
  const script = commands.join('\n').replaceAll('localhost:8091', new URL(origin).host);
  const { stdout } = await promisify(execFile)('sh', ['-ec', script]);
  expect(stdout).not.toContain('"code"');
  expect((await http.app.inject('/key/report')).json()).toEqual({ report: 'done' });
  expect((await http.app.inject('/key/services/web/host-7?raw=true')).body).toBe('host-7:8080');
  expect(http.store.read().locks.holder('locks/report')).toBeNull();
});
