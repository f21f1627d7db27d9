import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, it } from '@jest/globals';
import { until } from '../../../../test/support/eventually.js';
import { TokenNode } from '../../../../test/support/http/token-node.js';
import { freePorts, listenOnLoopback } from '../../../../test/support/ports.js';
import { endOf, startIn } from '../../../../test/support/raftctl.js';
import { temporaryFolder } from '../../../../test/support/temporary-folder.js';
import { call, responseTo } from '../support/proxied-node.js';

const folder = temporaryFolder();
const children: ChildProcessWithoutNullStreams[] = [];
let node: TokenNode;
let env: Record<string, string>;

beforeAll(async () => {
  node = await TokenNode.start();
  writeFileSync(join(folder, 'token'), node.root);
  env = { RAFTDB_ENDPOINTS: `127.0.0.1:${await listenOnLoopback(node.http.app)}`, RAFTDB_TOKEN_FILE: 'token' };
});

afterEach(() => {
  children.splice(0).forEach((child) => child.kill('SIGKILL'));
});

afterAll(() => node.http.close());

async function start(address: string, variables = env): Promise<ChildProcessWithoutNullStreams> {
  const child = startIn(folder, ['proxy', '--listen', address], variables);
  children.push(child);
  expect(String(await once(child.stderr, 'data'))).toMatch(/^Listening on /);
  return child;
}

const run = (...args: readonly string[]) =>
  endOf(
    startIn(folder, ['proxy', ...args], { ...env, RAFTDB_TOKEN_FILE: args.includes('--check') ? 'missing' : 'token' }),
  );

it('finishes a write whose body arrives after SIGTERM, and exits with 0', async () => {
  const [port = 0] = await freePorts(1);
  const proxy = await start(`localhost:${port}`);
  const put = request({ host: '127.0.0.1', port, method: 'PUT', path: '/key/a', headers: { expect: '100-continue' } });
  await once(put, 'continue');
  proxy.kill('SIGTERM');
  const exit = once(proxy, 'exit');
  await until(() => call(port, 'GET /livez').then(() => false, Boolean));
  expect((await responseTo(put.end('1'))).statusCode).toBe(200);
  expect(await exit).toEqual([0, null]);
});

it('can be probed without a cluster and without a token', async () => {
  const [port = 0, nowhere = 0] = await freePorts(2);
  const check = ['--check', '--listen', `127.0.0.1:${port}`];
  expect(await run(...check)).toMatchObject({ code: 5, errors: expect.stringContaining('No proxy responds') });
  await start(`http://127.0.0.1:${port}/`, { RAFTDB_ENDPOINTS: `127.0.0.1:${nowhere}` });
  expect(await run(...check)).toEqual({ code: 0, out: '', errors: '' });
});

it('listens on a private Unix socket, which it takes over after a crash but not from a running proxy', async () => {
  const socketPath = join(folder, 'p.sock');
  const first = await start('unix:p.sock');
  expect(statSync(socketPath).mode & 0o777).toBe(0o600);
  expect(await run('--listen', socketPath)).toMatchObject({ code: 1, errors: expect.stringContaining('It is in use') });
  first.kill('SIGKILL');
  await once(first, 'exit');
  const second = await start(`unix://${socketPath}`);
  expect((await responseTo(request({ socketPath, path: '/key', agent: false }).end())).resume().statusCode).toBe(200);
  expect(await run('--check', '--listen', './p.sock')).toMatchObject({ code: 0 });
  second.kill('SIGINT');
  await once(second, 'exit');
  expect(existsSync(socketPath)).toBe(false);
});

it.each<Record<string, string>>([{ RAFTDB_TOKEN_FILE: 'token' }, { RAFTDB_TOKEN: 'a.b' }, { RAFTDB_CERT: 'token' }])(
  'does not choose an address for the credentials %j',
  async (variables) => {
    expect(await endOf(startIn(folder, ['proxy'], variables))).toMatchObject({
      code: 2,
      errors: expect.stringMatching(/--listen unix:PATH .* --listen 127\.0\.0\.1:8090/),
    });
  },
);

it('accepts a burst of connections on a Unix socket while it is paused', async () => {
  const socketPath = join(folder, 'burst.sock');
  const proxy = await start(socketPath);
  proxy.kill('SIGSTOP');
  const requests = Array.from({ length: 700 }, () => request({ socketPath, path: '/livez', agent: false }).end());
  const statuses = Promise.all(requests.map(async (each) => (await responseTo(each)).resume().statusCode));
  await Promise.race([statuses, Promise.all(requests.map((each) => once(each, 'finish')))]);
  proxy.kill('SIGCONT');
  expect(new Set(await statuses)).toEqual(new Set([200]));
});

it('refuses to be its own endpoint, and names a missing directory', async () => {
  const [port = 0] = await freePorts(1);
  expect(await run('--listen', `127.0.0.1:${port}`, '--endpoints', `localhost:${port}`)).toMatchObject({
    code: 2,
    errors: expect.stringContaining('names the proxy itself'),
  });
  expect((await run('--listen', 'unix:missing/p.sock')).errors).toContain('Its directory must exist');
});

it('leaves a file alone that is in the way of its socket', async () => {
  expect(await run('--listen', 'unix:token')).toMatchObject({ code: 1 });
  expect(readFileSync(join(folder, 'token'), 'utf8')).toBe(node.root);
});
