import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { NodeProcess } from '../../support/cluster/node-process.js';
import { freePorts } from '../../support/ports.js';
import { temporaryFolder } from '../../support/temporary-folder.js';

const secret = 'r'.repeat(40);
const asRoot = { authorization: `Bearer root.${secret}` };
let first: NodeProcess;
let second: NodeProcess;
let rootFlags: string[];

async function restart(...flags: string[]): Promise<void> {
  await first.stop('SIGTERM');
  first.start(...rootFlags, ...flags);
  await first.ready();
}

const readStatus = async (headers = {}): Promise<number> => (await first.json('/key/a', { headers })).status;

beforeEach(async () => {
  const folder = temporaryFolder();
  const [a, b, c, d] = (await freePorts(4)).map((port) => `127.0.0.1:${port}`) as [string, string, string, string];
  first = new NodeProcess({ id: 'n1', http: a, raft: b, folder }, ['--dial-backoff-max-ms', '10']);
  second = new NodeProcess({ id: 'n2', http: c, raft: d, folder });
  writeFileSync(join(folder, 'root'), secret);
  rootFlags = ['--root-token-file', join(folder, 'root')];
  first.start();
  await first.ready();
  await first.json('/key/a', { method: 'PUT', body: '1' });
});

afterEach(async () => {
  await Promise.all([first.stop('SIGKILL'), second.stop('SIGKILL')]);
});

it('a node refuses to give a cluster with data its first root token, and changes nothing', async () => {
  await first.stop('SIGTERM');
  first.start(...rootFlags);
  expect(await first.exited()).toBe(2);
  expect(first.output).toMatch(/--token-mode accept.*--token-mode require/);
  expect(first.output).not.toMatch(/ready:|stack/);

  first.start();
  await first.ready();
  expect((await first.json('/rights')).body).toMatchObject({ required: false, hasRootToken: false });
});

it('a joining node refuses that before it is a member', async () => {
  second.start(...rootFlags, '--join', first.addresses.http);
  expect(await second.exited()).toBe(2);
  expect((await first.json('/cluster')).body).toMatchObject({ members: [{ id: 'n1' }] });
});

it('with accept, the cluster stays open through later starts and joins', async () => {
  await restart('--token-mode', 'accept');
  expect(await readStatus()).toBe(200);
  await restart('--token-mode', 'require');
  second.start(...rootFlags, '--join', first.addresses.http);
  await second.ready();
  expect((await first.json('/rights', { headers: asRoot })).body).toMatchObject({
    required: false,
    hasRootToken: true,
  });
});

it('with require, callers need a token from that start on', async () => {
  await restart('--token-mode', 'require');
  expect([await readStatus(), await readStatus(asRoot)]).toEqual([401, 200]);
  await restart('--token-mode', 'accept');
  expect(await readStatus()).toBe(401);
});
