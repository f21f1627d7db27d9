import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { exchange } from '../../../../../test/support/http/raw-http.js';
import { ProxiedNode } from '../../support/proxied-node.js';
import type { Sent } from '../../support/proxied-node.js';

let proxied: ProxiedNode;

beforeAll(async () => {
  proxied = await ProxiedNode.start();
});

afterAll(() => proxied.stop());

async function isForwarded(line: string, sent?: Sent): Promise<boolean> {
  proxied.link.sent = '';
  await proxied.call(line, sent);
  return proxied.link.sent !== '';
}

test('of all operations of the API, it forwards those for data', async () => {
  const { paths } = JSON.parse(readFileSync('test/support/http/openapi.json', 'utf8')) as {
    paths: Record<string, object>;
  };
  const forwarded: Record<string, string> = {};
  for (const [path, item] of Object.entries(paths)) {
    for (const method of Object.keys(item).sort()) {
      if (await isForwarded(`${method.toUpperCase()} ${path.replace(/\{\w+\}/, '1')}?wait=1ms`)) {
        forwarded[path] = `${forwarded[path] ?? ''} ${method}`.trim();
      }
    }
  }
  expect(forwarded).toEqual({
    '/key': 'delete get post',
    '/key/{path}': 'delete get head put',
    '/increment/{path}': 'post',
    '/txn': 'post',
    '/batch': 'post',
    '/watch': 'get',
    '/lease': 'post',
    '/lease/{id}': 'delete get',
    '/lease/{id}/keepalive': 'post',
    '/usage': 'get',
    '/limit': 'delete get put',
    '/lock': 'get',
    '/lock/{path}': 'delete get post',
  });
});

test.each<[string, string, Sent['headers']?]>([
  ['CROSS_SITE', '/key/a', { origin: 'http://localhost:3000' }],
  ['CROSS_SITE', '/key/a', { 'sec-fetch-site': 'none' }],
  ['MISDIRECTED', '/key/a', { host: 'example.test:8090' }],
  ['MISDIRECTED', '/key/a', { host: '127.0.0.1.example.test' }],
  ['MISDIRECTED', '/key/a', { host: '0.0.0.0' }],
  ['FORBIDDEN', '/key/a', { authorization: 'Bearer a.b' }],
  ['FORBIDDEN', '/token'],
  ['FORBIDDEN', '/keys'],
  ['FORBIDDEN', '//key/a'],
  ['FORBIDDEN', 'http://localhost/key/a'],
  ['METHOD_NOT_ALLOWED', '/lease'],
  ...[
    '../token',
    '%2e%2E/token',
    '.%2e%2Ftoken',
    'a%2f..%2f..%2ftoken',
    'a\\..\\..\\token',
    '..%5ctoken',
    '..;/token',
    './a',
    '..',
    '..?raw',
    '..#',
  ].map((key): [string, string] => ['INVALID_KEY', `/key/${key}`]),
  ['INVALID_KEY', '/lease/..%2Ftoken'],
])('it refuses with %s: %s %j', async (...[code, path, headers]) => {
  proxied.link.sent = '';
  const response = await proxied.call(`GET ${path}`, { headers });
  expect(JSON.parse(response.text)).toMatchObject({
    code,
    status: response.status,
    requestId: response.headers['x-request-id'],
  });
  expect(proxied.link.sent).toBe('');
});

test.each<[string, Sent['headers']?]>([
  ['/key/a', { host: 'LocalHost' }],
  ['/key/a', { host: '[::1]:8090' }],
  ['/key/a', { 'sec-fetch-mode': 'cors', 'user-agent': 'Mozilla/5.0 PowerShell/7.4' }],
  ['/key/.env/a..b/...'],
  ['/key?prefix=../'],
])('it accepts %s %j', async (...[path, headers]) => {
  expect(await isForwarded(`GET ${path}`, { headers })).toBe(true);
});

test('it passes on no header that says who the caller is', async () => {
  await isForwarded('GET /key/a', {
    headers: { cookie: 'raftdb-session=a.b', 'x-forwarded-for': '127.0.0.9', traceparent: 'trace' },
  });
  expect(proxied.link.sent).toContain('traceparent: trace');
  expect(proxied.link.sent).not.toMatch(/cookie|forwarded/i);
});

test.each([
  ['BAD_REQUEST', 'GET /key/a b HTTP/1.1\r\n\r\n'],
  ['HEADERS_TOO_LARGE', `GET /key HTTP/1.1\r\nX: ${'x'.repeat(20_000)}\r\n\r\n`],
])('a malformed request gets %s', async (code, text) => {
  expect(JSON.parse((await exchange(proxied.proxy.port, text)).body)).toMatchObject({ code });
});

test('garbage behind a write gets no error, which would pass for the result of that write', async () => {
  const text = 'PUT /key/a HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1\r\n\r\n1\0\0\r\n\r\n';
  expect((await exchange(proxied.proxy.port, text)).text).toBe('');
});
