import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import type { LightMyRequestResponse } from 'fastify';
import { until } from '../../../support/eventually.js';
import { ConsoleFiles } from '../../../../src/http/routes/console/console-files.js';
import { startHttp } from '../../../support/http/http-harness.js';
import { TokenNode } from '../../../support/http/token-node.js';
import { temporaryFolder } from '../../../support/temporary-folder.js';

const scratch = temporaryFolder();
const folder = jest.spyOn(ConsoleFiles.prototype, 'folder').mockReturnValue(join(scratch, 'ui'));
let node: TokenNode;

beforeAll(async () => {
  mkdirSync(join(scratch, 'ui', 'assets'), { recursive: true });
  for (const name of ['index.html', 'assets/a.js', 'assets/a.js.br', 'assets/a.js.gzip', '../main.js']) {
    writeFileSync(join(scratch, 'ui', name), name);
  }
  node = await TokenNode.start();
});

afterAll(async () => {
  await node.http.close();
});

const get = (url: string, headers = {}): Promise<LightMyRequestResponse> => node.send('GET', url, headers);

test('the page needs no token, is not cached and cannot be framed', async () => {
  expect((await get('/key')).statusCode).toBe(401);
  const { body, headers } = await get('/ui/?from=bookmark', { 'accept-encoding': 'gzip' });
  expect(body).toBe('index.html');
  expect(headers).toMatchObject({
    'content-type': 'text/html; charset=utf-8',
    'cache-control': 'no-cache',
    'x-frame-options': 'DENY',
    'x-content-type-options': 'nosniff',
  });
  expect(headers['content-security-policy']).toMatch(/^default-src 'none';.* frame-ancestors 'none'/);
  expect(headers['content-security-policy']).not.toMatch(/unsafe|[*:]/);
  expect((await node.send('HEAD', '/ui/', {})).statusCode).toBe(200);
  expect((await node.send('POST', '/ui/', {})).statusCode).toBe(405);
});

test("the redirect keeps a proxy's path prefix", async () => {
  const { statusCode, headers } = await get('/ui');
  expect([statusCode, new URL(String(headers.location), 'https://proxy.test/db/ui').href]).toEqual([
    302,
    'https://proxy.test/db/ui/',
  ]);
});

test.each([
  ['gzip, deflate, br', 'br'],
  ['GZIP', 'gzip'],
  ['br;q=0, gzip', 'gzip'],
  ['identity', undefined],
  ['', undefined],
])('an asset is immutable, and for Accept-Encoding "%s" has the encoding %s', async (accepted, encoding) => {
  const { body, headers } = await get('/ui/assets/a.js', { 'accept-encoding': accepted });
  expect([body.split('.')[2], headers['content-encoding']]).toEqual([encoding, encoding]);
  expect(headers).toMatchObject({
    'content-type': 'text/javascript; charset=utf-8',
    'cache-control': 'public, max-age=31536000, immutable',
    vary: 'Accept-Encoding',
  });
});

test.each(['assets/old.js', 'assets', 'assets/a.js.br', '..%2Fmain.js', '%00.js', '__proto__'])(
  '/ui/%s is not found, and that is not cached',
  async (path) => {
    const { statusCode, headers } = await get(`/ui/${path}`);
    expect([statusCode, headers['cache-control']]).toEqual([404, 'no-store']);
  },
);

test('a node reads nothing at start, says how to build a missing console, and then serves it', async () => {
  folder.mockClear().mockReturnValueOnce(join(scratch, 'missing'));
  const http = await startHttp();
  expect(folder).not.toHaveBeenCalled();
  expect((await http.app.inject('/ui/')).json()).toMatchObject({
    status: 404,
    detail: expect.stringContaining('npm run build'),
  });
  await until(async () => (await http.app.inject('/ui/')).statusCode === 200);
  await http.close();
});

test("the setting turns off the console and the explorer's link", async () => {
  const http = await startHttp({ ui: false });
  for (const url of ['/ui', '/ui/', '/ui/assets/a.js']) {
    expect((await http.app.inject(url)).json()).toMatchObject({ status: 404, detail: expect.stringContaining('--ui') });
  }
  expect((await http.app.inject('/docs')).body).not.toContain('Open the console');
  expect((await get('/docs')).body).toContain('Open the console');
  await http.close();
});
