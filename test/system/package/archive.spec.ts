import { execFile, spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { untilReady } from '../../support/cluster/until-ready.js';
import { freePorts } from '../../support/ports.js';
import { expectConsole } from '../../support/browser/served-console.js';

const run = promisify(execFile);
const script = fileURLToPath(new URL('../../../scripts/make-archive.mjs', import.meta.url));

let folder: string;
let archive: string;
let node: ChildProcess | null = null;

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'raftdb archive-'));
  const { stdout } = await run(process.execPath, [script, '--to', folder]);
  [archive = ''] = stdout.split('\n');
  await run('tar', ['-xzf', archive, '-C', folder]);
});

afterAll(() => {
  killGroup(node?.pid);
  rmSync(folder, { recursive: true, force: true });
});

it('holds nothing of who made it and when, so that the same checkout gives the same bytes', async () => {
  const { stdout } = await run('tar', ['-tvzf', archive], { env: { ...process.env, TZ: 'UTC' } });
  const files = stdout.trimEnd().split('\n');
  expect(files.filter((line) => !/^(drwxr-xr-x|-rw[x-]r-[x-]r-[x-]) 0\/0 +\d+ 1985-10-26 08:15 /.test(line))).toEqual(
    [],
  );
});

it('serves on a machine without Node, called through links, and ends in order', async () => {
  const [release = ''] = readdirSync(folder).filter((name) => /^raftdb-.*-linux-(x64|arm64)$/.test(name));
  symlinkSync(release, join(folder, 'current'));
  const bin = join(folder, 'bin');
  mkdirSync(bin);
  symlinkSync('../current/bin/raftd', join(bin, 'raftd'));
  symlinkSync('../current/bin/raftctl', join(bin, 'raftctl'));
  // The only program that it needs of the machine, beside the shell.
  symlinkSync((await run('sh', ['-c', 'command -v readlink'])).stdout.trim(), join(bin, 'readlink'));

  const [http = 0, raft = 0] = await freePorts(2);
  const addresses = ['-id', 'n1', '-haddr', `127.0.0.1:${http}`, '-raddr', `127.0.0.1:${raft}`];
  node = spawn('raftd', [...addresses, join(folder, 'data')], {
    env: { PATH: bin },
    detached: true,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const url = `http://127.0.0.1:${http}`;
  await untilReady(url, node);
  expect((await fetch(`${url}/key/foo`, { method: 'PUT', body: '"bar"' })).status).toBe(200);
  await expectConsole(url);
  const { stdout } = await run('raftctl', ['--endpoints', url, 'get', 'foo'], { env: { PATH: bin } });
  expect(stdout).toBe('bar\n');

  const ended = once(node, 'exit');
  node.kill('SIGTERM');
  expect(await ended).toEqual([0, null]);
});

/** Of a shell that did not become the node, both. */
function killGroup(pid: number | undefined): void {
  try {
    process.kill(-Number(pid), 'SIGKILL');
  } catch {
    // Nobody is left.
  }
}
