import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect } from '@jest/globals';
import { startHttp } from '../../support/http/http-harness.js';
import type { HttpHarness } from '../../support/http/http-harness.js';
import { blocksOf, readPage } from '../../support/documented-commands.js';
import { itWith } from '../../support/optional.js';

let http: HttpHarness;
let origin: string;
let folder: string;

beforeAll(async () => {
  http = await startHttp();
  await http.app.listen(0, '127.0.0.1');
  origin = await http.app.getUrl();
  folder = await mkdtemp(join(tmpdir(), 'raftdb-locks-'));
});

afterAll(async () => {
  await http.close();
  await rm(folder, { recursive: true });
});

itWith('curl').each([
  ['fails', 'exit 7', 7],
  ['loses its lock', 'curl -sX DELETE "$STORE/key?prefix=locks/"', 1],
])('the example script reports a job that %s, and leaves the day to the next run', async (_, job, code) => {
  const script = readPage('examples/shell/nightly.sh').replace('localhost:8091', new URL(origin).host);
  await writeFile(join(folder, 'nightly'), `#!/bin/sh\n${job}\n`, { mode: 0o755 });
  const run = promisify(execFile)('sh', ['-c', script], { cwd: folder, env: { ...process.env, STORE: origin } });
  await expect(run).rejects.toMatchObject({ code });
  expect((await http.app.inject('/key/nightly')).statusCode).toBe(404);
  expect(http.store.read().locks.holder('locks/nightly')).toBeNull();
});

itWith('curl')('the example script runs the job once a day', async () => {
  const script = readPage('examples/shell/nightly.sh').replace('localhost:8091', new URL(origin).host);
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
