import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { chownSync, existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { shippedNode } from '../../support/cluster/shipped-node.js';
import { untilReady } from '../../support/cluster/until-ready.js';
import { freePorts } from '../../support/ports.js';
import { checkCapability } from '../../support/optional.js';
import { expectConsole } from '../../support/browser/served-console.js';
import { assembleImage, imagePlan } from './assembled-image.js';

const plan = imagePlan();
const mayChangeUser = checkCapability('root', process.getuid?.() === 0);
let root: string;
let node: ChildProcess | null = null;

beforeAll(async () => {
  root = mkdtempSync(join(tmpdir(), 'raftdb-image-'));
  await assembleImage(root);
  if (mayChangeUser) {
    chownSync(dataDir(), plan.user.uid, plan.user.gid);
  }
});

afterAll(() => {
  node?.kill('SIGKILL');
  rmSync(root, { recursive: true, force: true });
});

function dataDir(): string {
  return join(root, plan.env.RAFTDB_DATA_DIR ?? '');
}

/** As the container would: the entrypoint of the image, its variables and no other, its user where that may be taken. */
function start(...args: readonly string[]): ChildProcess {
  const [, ...words] = plan.entrypoint;
  const child = spawn(shippedNode, [...words, ...args], {
    cwd: join(root, plan.workingFolder),
    env: { ...plan.env, RAFTDB_DATA_DIR: dataDir(), HOME: '' },
    stdio: ['ignore', 'pipe', 'pipe'],
    ...(mayChangeUser ? plan.user : {}),
  });
  node = child;
  return child;
}

it('holds everything that a node needs, and nothing that only development does', async () => {
  for (const name of ['typescript', 'jest', '@nestjs/cli', 'playwright-core']) {
    expect(existsSync(join(root, plan.workingFolder, 'node_modules', name))).toBe(false);
  }
  const [http = 0, raft = 0] = await freePorts(2);
  const url = `http://127.0.0.1:${http}`;
  const child = start('-id', 'node01', '-haddr', `127.0.0.1:${http}`, '-raddr', `127.0.0.1:${raft}`);
  await untilReady(url, child);

  const written = await fetch(`${url}/key`, { method: 'POST', body: '{"foo": "bar"}' });
  expect(await written.json()).toEqual({ revision: 1 });
  const read = await fetch(`${url}/key/foo?level=consistent`);
  expect(await read.json()).toEqual({ foo: 'bar' });
  expect((await fetch(`${url}/docs`)).status).toBe(200);
  await expectConsole(url);

  const ended = once(child, 'exit');
  child.kill('SIGTERM');
  expect(await ended).toEqual([0, null]);
});

it('answers --version with the version of the package', async () => {
  const child = start('--version');
  let output = '';
  child.stdout?.on('data', (text: Buffer) => (output += text.toString()));
  await once(child, 'close');
  expect(output).toMatch(/^\d+\.\d+\.\d+\n$/);
});
