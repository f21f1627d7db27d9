import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { Random } from '../../../../src/shared/lib/random.js';
import { oddFiles, randomFile } from '../../../support/files.js';
import { asking, passTime, startHttp } from '../../../support/http/http-harness.js';
import type { HttpHarness } from '../../../support/http/http-harness.js';

const valueBytesMax = 8192;
const binary = Buffer.from([0xfb, 0xff, 0xfe, 0]);
const encoded = { value: '+//+AA==', encoding: 'base64' };
const asBinary = { 'content-type': 'application/octet-stream' };

let http: HttpHarness;
const ask = asking(() => http);

beforeAll(async () => {
  http = await startHttp({ valueBytesMax });
});

afterAll(() => http.close());

function put(target: string, payload: Buffer | string, headers = {}, node = http) {
  const url = `/key/${target}${target.includes('?') ? '&' : '?'}raw=true`;
  return node.app.inject({ method: 'PUT', url, payload, headers });
}

const get = (url: string, headers = {}) => http.app.inject({ url, headers });

describe('a raw write', () => {
  test('of any file is returned byte for byte', async () => {
    const random = new Random(1);
    for (const file of [
      ...oddFiles(valueBytesMax),
      ...Array.from({ length: 60 }, () => randomFile(random, valueBytesMax)),
    ]) {
      expect((await put('file', file)).statusCode).toBe(200);
      const read = await get('/key/file?raw=true&pretty', { accept: 'text/html' });
      expect(read.rawPayload.toString('hex')).toBe(file.toString('hex'));
    }
  });

  test.each([
    ['a word', 'blue', {}, { value: 'blue' }],
    ['nothing', '', {}, { value: '' }],
    ['JSON', '{"a": 1}', { 'content-type': 'application/json' }, { value: '{"a": 1}' }],
    ['a text with a byte order mark', '\ufeffa\r\n', {}, { value: '\ufeffa\r\n' }],
    ['a text that just fits as a string', 'é\n'.repeat(2047) + 'aa', {}, { value: 'é\n'.repeat(2047) + 'aa' }],
    ['a text that fits only without its escapes', 'é\n'.repeat(2047) + 'aaa', {}, { encoding: 'base64' }],
    ['other bytes', binary, { 'content-type': 'text/plain; charset=iso-8859-1' }, encoded],
    ['an encoded surrogate', Buffer.from([0xed, 0xa0, 0x80]), {}, { value: '7aCA', encoding: 'base64' }],
    ['a text sent as binary', 'blue', asBinary, { value: 'Ymx1ZQ==', encoding: 'base64' }],
    [
      'nothing sent as binary',
      '',
      { 'Content-Type': 'Application/Octet-Stream ; a=b' },
      { value: '', encoding: 'base64' },
    ],
  ])('of %s is stored as the right kind', async (_, body, headers, item) => {
    await put('kind', body, headers);
    const { body: read } = await ask('GET', '/key/kind?meta=true');
    expect(read).toMatchObject(item);
    expect('encoding' in read).toBe('encoding' in item);
  });

  test.each([1, 100_000])('of %i bytes too many is refused with the limit', async (excess) => {
    const response = await put('large', Buffer.alloc(valueBytesMax + excess));
    expect(response.json()).toMatchObject({ code: 'VALUE_TOO_LARGE', detail: expect.stringContaining(' 8192 ') });
  });

  test('is named by the refusal of other text, and JSON needs no content type', async () => {
    const send = (payload: string) => http.app.inject({ method: 'PUT', url: '/key/json', payload, headers: asBinary });
    expect((await send('blue')).json()).toMatchObject({
      code: 'INVALID_JSON',
      detail: expect.stringContaining('raw=true'),
    });
    expect((await send('{"a":1,}')).json<{ detail: string }>().detail).toContain('Only if it is not meant as JSON');
    await send('[1]');
    expect((await ask('GET', '/key/json')).body).toEqual({ json: [1] });
  });

  test('is a retry only with the same bytes and the same kind', async () => {
    const key = { 'idempotency-key': 'raw-1' };
    const first = await put('retried', 'a', key);
    expect((await put('retried', 'a', { ...key, 'content-type': 'text/plain' })).body).toBe(first.body);
    for (const other of [await put('retried', '\ufeffa', key), await put('retried', 'a', { ...key, ...asBinary })]) {
      expect(other.json()).toMatchObject({ code: 'IDEMPOTENCY_KEY_REUSED' });
    }
  });

  test('of bytes takes conditions, a time to live and a lease', async () => {
    const lease = String((await ask('POST', '/lease', { ttl: '1h' })).body.lease);
    await put('life/ttl?ttl=10m', binary);
    await put(`life/lease?lease=${lease}`, binary);
    expect((await put('life/ttl', binary, { 'if-none-match': '*' })).statusCode).toBe(412);
    expect((await ask('GET', '/key?prefix=life/')).body.items).toMatchObject([
      { ...encoded, lease },
      { ...encoded, remainingMs: expect.any(Number) },
    ]);
    await passTime(http, 600_000);
    await ask('DELETE', `/lease/${lease}`);
    expect((await ask('GET', '/key?prefix=life/')).body.items).toEqual([]);
  });
});

test.each([
  ['text/plain; charset=utf-8', () => put('page', '<script>alert(1)</script>', { 'content-type': 'text/html' })],
  ['application/octet-stream', () => put('page', '<script>alert(1)</script>', asBinary)],
  ['application/json; charset=utf-8', () => ask('PUT', '/key/page', ['<script>alert(1)</script>'])],
])('a raw response as %s cannot run as a page', async (type, write) => {
  await write();
  expect((await get('/key/page?raw=true')).headers).toMatchObject({
    'content-type': type,
    'x-content-type-options': 'nosniff',
    'content-security-policy': "default-src 'none'; sandbox",
  });
});

describe('bytes in JSON', () => {
  let first: number;

  beforeAll(async () => {
    first = (await put('shown/a', binary)).json<{ revision: number }>().revision;
    await put('shown/a', 'text');
    await put('shown/b', binary);
  });

  test('are marked by a header in the default form', async () => {
    const [bytes, text] = [await get('/key/shown/b'), await get('/key/shown/a')];
    expect([bytes.json(), bytes.headers['raftdb-encoding']]).toEqual([{ 'shown/b': encoded.value }, 'base64']);
    expect(text.headers).not.toHaveProperty('raftdb-encoding');
  });

  test.each(['', '&delimiter=/'])('are marked in a list %s, unless it has only keys', async (query) => {
    const items = async (more: string) => (await ask('GET', `/key?prefix=shown/${query}${more}`)).body.items;
    expect(await items('')).toMatchObject([{ value: 'text' }, encoded]);
    expect(await items(`&revision=${first}`)).toMatchObject([encoded]);
    expect(JSON.stringify(await items('&keysOnly=true'))).not.toContain('encoding');
  });

  test('are marked in the history, and read raw at their revision', async () => {
    expect((await ask('GET', '/key/shown/a?history=true')).body.changes).toMatchObject([{ value: 'text' }, encoded]);
    expect((await get(`/key/shown/a?raw=true&revision=${first}`)).rawPayload).toEqual(binary);
  });

  test('are marked in a watch, as a value and as a previous one', async () => {
    const { body } = await ask('GET', `/watch?key=shown/a&previous=true&since=${first - 1}&wait=1m`);
    const revisions = (version: number) => ({ createRevision: first, modRevision: first + version - 1, version });
    const change = { type: 'put', key: 'shown/a' };
    expect((body.events as { changes?: object[] }[]).flatMap(({ changes = [] }) => changes)).toEqual([
      { ...change, ...encoded, ...revisions(1), previous: null },
      { ...change, value: 'text', ...revisions(2), previous: encoded.value, previousEncoding: 'base64' },
    ]);
  });

  test('survive a backup and a restore', async () => {
    const other = await startHttp();
    await other.app.inject({ method: 'POST', url: '/restore', payload: (await get('/backup')).rawPayload });
    const read = await other.app.inject('/key/shown/b?raw=true');
    await other.close();
    expect([read.headers['content-type'], read.rawPayload]).toEqual(['application/octet-stream', binary]);
  });
});

describe('a transaction', () => {
  test.each(['+//+AA==', '+//+AA', '-__-AA', '+//+\r\nAA==\n'])(
    'writes, reads and compares the bytes %j',
    async (value) => {
      const bytes = { key: 'txn', value, encoding: 'base64' };
      const reads = [
        { op: 'get', key: 'txn' },
        { op: 'list', prefix: 'txn' },
      ];
      const written = await ask('POST', '/txn', { then: [{ op: 'put', ...bytes }, ...reads] });
      expect(written.body.results).toMatchObject([{}, { item: encoded }, { items: [encoded] }]);
      expect((await ask('POST', '/txn', { if: [bytes] })).body.succeeded).toBe(true);
      expect((await ask('POST', '/txn', { if: [{ key: 'txn', value: encoded.value }] })).body.succeeded).toBe(false);
    },
  );

  test.each([
    [{ ...encoded, value: 'a*bc' }, 'if[0].value: This is not base64'],
    [{ ...encoded, value: 'abcde' }, 'if[0].value: This is not base64'],
    [{ ...encoded, value: 'AA==AA==' }, 'if[0].value: This is not base64'],
    [{ ...encoded, value: [1] }, 'if[0].value: Send a string'],
    [{ ...encoded, encoding: 'hex' }, 'if[0].encoding: Send one of "base64"'],
    [{ exists: true, encoding: 'base64' }, 'if[0].encoding: Unknown field'],
  ])('refuses %j', async (fields, detail) => {
    const { body } = await ask('POST', '/txn', { if: [{ key: 'txn', ...fields }] });
    expect(body).toMatchObject({ code: 'INVALID_PARAMETER', detail: expect.stringContaining(detail) });
  });

  test.each([
    [valueBytesMax, 200],
    [valueBytesMax + 1, 413],
  ])('applies the value limit to the %i bytes, not to their base64', async (length, status) => {
    const value = Buffer.alloc(length).toString('base64');
    expect((await ask('POST', '/txn', { then: [{ op: 'put', key: 'txn', value, encoding: 'base64' }] })).status).toBe(
      status,
    );
  });
});

test('a page of bytes ends by the size of its JSON', async () => {
  const node = await startHttp();
  for (const key of '1234567') {
    await put(key, Buffer.alloc(1024 * 1024), {}, node);
  }
  const page = await node.app.inject('/key');
  await node.close();
  expect(page.json()).toMatchObject({ next: '5' });
});
