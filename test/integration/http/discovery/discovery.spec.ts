import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { Logger } from '@nestjs/common';
import { asking, startHttp } from '../../../support/http/http-harness.js';
import type { HttpHarness } from '../../../support/http/http-harness.js';

let http: HttpHarness;
const ask = asking(() => http);
const discover = (service = 'web'): ReturnType<typeof ask> => ask('GET', `/discovery/prometheus?service=${service}`);
const labels = { __meta_raftdb_service: 'web', __meta_raftdb_id: 'a' };

beforeEach(async () => {
  http = await startHttp();
});

afterEach(() => http.close());

test.each([
  ['host-01:9100', 'host-01:9100', undefined],
  ['[::1]:9100\n', '[::1]:9100', undefined],
  ['http://10.0.0.7:8080/api?a=1', '10.0.0.7:8080', 'http'],
  ['HTTPS://user:password@Example.com', 'example.com:443', 'https'],
  [{ url: 'http://[::1]' }, '[::1]:80', 'http'],
  [{ url: 'amqp://queue:5672', address: 'queue:9419' }, 'queue:9419', undefined],
  [{ host: 'web-1', port: 9100 }, 'web-1:9100', undefined],
  [{ address: '10.0.0.7', port: '9100' }, '10.0.0.7:9100', undefined],
  [{ address: 'fd00::1:80', family: 'IPv6', port: 9100 }, '[fd00::1:80]:9100', undefined],
  [{ host: '[::1]', port: 9100 }, '[::1]:9100', undefined],
  [{ host: 'web-1:9100' }, 'web-1:9100', undefined],
  [{ address: '::', host: 'web-1', port: 9100 }, 'web-1:9100', undefined],
  [{ address: 'web-1:9100', host: 'other', port: 80 }, 'web-1:9100', undefined],
])('the value %j is the target %s', async (value, target, scheme) => {
  await ask('PUT', '/key/web/a', value);
  expect((await discover()).body).toEqual([{ targets: [target], labels: { ...labels, __scheme__: scheme } }]);
});

test('skips values without an address, and keys that are no instances', async () => {
  const values = ['host', 'a b:80', 'http://', 'ftp://host:21', 80, null, ['host:80'], { url: 5 }, {}];
  await ask('POST', '/key', {
    ...Object.fromEntries(values.map((value, index) => [`web/${index}`, value])),
    ...Object.fromEntries(['web', 'web/', 'web/deeper/a', 'web2/a'].map((key) => [key, 'other:80'])),
    'web/a': 'host:80',
  });
  await http.app.inject({ method: 'PUT', url: '/key/web/bytes?raw=true', payload: Buffer.of(0xff) });
  for (const service of ['web', 'web/']) {
    expect(await discover(service)).toEqual({ status: 200, body: [{ targets: ['host:80'], labels }] });
  }
});

test('reports skipped instances in a header, and once in the log without their keys', async () => {
  const warn = jest.spyOn(Logger.prototype, 'warn');
  const skipped = async (): Promise<unknown> =>
    (await http.app.inject({ url: '/discovery/prometheus?service=web' })).headers['raftdb-skipped'];
  await ask('PUT', '/key/web/a', 'host:80');
  expect(await skipped()).toBeUndefined();
  const ports = [undefined, 0, 65_536, 1.5, '', '0x50', [80]];
  await ask('POST', '/key', {
    'web/bü 1': { address: '0.0.0.0', port: 80 },
    ...Object.fromEntries(ports.map((port, index) => [`web/c${index}`, { host: 'host', port }])),
  });
  expect([await skipped(), await skipped()]).toEqual(Array(2).fill('8;first=b%C3%BC%201'));
  expect(warn.mock.calls).toEqual([[expect.not.stringContaining('web')]]);
  warn.mockRestore();
});

test('a service without instances has an empty list, and a missing name is refused', async () => {
  expect(await discover()).toEqual({ status: 200, body: [] });
  expect(await discover('')).toMatchObject({ status: 400, body: { code: 'INVALID_PARAMETER' } });
});

test('lists 10,000 instances, and refuses to list a part of more', async () => {
  await ask('POST', '/key', Object.fromEntries(Array.from({ length: 10_000 }, (_, id) => [`web/${id}`, 'host:80'])));
  expect((await discover()).body).toHaveLength(10_000);
  await ask('PUT', '/key/web/a', 'host:80');
  expect(await discover()).toMatchObject({ status: 413, body: { code: 'RESULT_TOO_LARGE' } });
});

test('refuses to parse more than 2 MiB of values', async () => {
  for (const id of ['a', 'b', 'c']) {
    await ask('PUT', `/key/web/${id}`, { url: 'http://host', padding: 'x'.repeat(800_000) });
  }
  expect(await discover()).toMatchObject({ status: 413, body: { code: 'RESULT_TOO_LARGE' } });
});
