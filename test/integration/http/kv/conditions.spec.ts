import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { startHttp } from '../../../support/http/http-harness.js';
import type { HttpHarness } from '../../../support/http/http-harness.js';
import { kept } from '../../../support/kept.js';

let http: HttpHarness;

beforeAll(async () => {
  http = await startHttp();
});

afterAll(() => http.close());

async function send(
  method: 'GET' | 'PUT' | 'POST' | 'DELETE',
  url: string,
  headers: Record<string, string>,
  payload = '1',
) {
  return http.app.inject({ method, url, headers, ...(method === 'PUT' || method === 'POST' ? { payload } : {}) });
}

describe('conditional writes', () => {
  test('If-Match lets a write through once', async () => {
    const { etag } = (await send('PUT', '/key/cas', {})).headers;
    const first = await send('PUT', '/key/cas', { 'if-match': String(etag) }, '2');
    const second = await send('PUT', '/key/cas', { 'if-match': String(etag) }, '3');
    expect([first.statusCode, second.statusCode]).toEqual([200, 412]);
    expect(second.headers.etag).toBe(first.headers.etag);
    expect(second.json()).toMatchObject({ code: 'CONDITION_FAILED' });
    expect(kept(http.store.read().keyspace.get('cas'))?.value).toBe('2');
  });

  test('If-Match: * wants the key to exist, If-None-Match: * that it does not', async () => {
    expect((await send('PUT', '/key/exists', { 'if-match': '*' })).statusCode).toBe(412);
    expect((await send('PUT', '/key/exists', { 'if-none-match': '*' })).statusCode).toBe(200);
    const again = await send('PUT', '/key/exists', { 'if-none-match': '*' });
    expect([again.statusCode, again.headers.etag]).toEqual([
      412,
      `"${http.store.read().keyspace.get('exists')?.modRevision ?? 0}"`,
    ]);
    expect((await send('PUT', '/key/exists', { 'if-match': '*' })).statusCode).toBe(200);
  });

  test('a failed condition on a missing key has no entity tag to show', async () => {
    const failed = await send('DELETE', '/key/missing', { 'if-match': '"1"' });
    expect([failed.statusCode, failed.headers.etag]).toEqual([412, undefined]);
  });

  test('a delete can be conditional', async () => {
    const { etag } = (await send('PUT', '/key/victim', {})).headers;
    expect((await send('DELETE', '/key/victim', { 'if-match': '"999999"' })).statusCode).toBe(412);
    expect((await send('DELETE', '/key/victim', { 'if-match': String(etag) })).json()).toMatchObject({ deleted: 1 });
  });

  test.each(['"abc"', 'W/"1"', '"01"', '""', '"99999999999999999999"'])(
    'the tag %s matches no version',
    async (tag) => {
      await send('PUT', '/key/tags', {});
      expect((await send('PUT', '/key/tags', { 'if-match': tag })).statusCode).toBe(412);
    },
  );

  test('a weak tag matches nothing, not even its own version, and the answer says who made it weak', async () => {
    const { etag } = (await send('PUT', '/key/tags', {})).headers;
    const failed = await send('PUT', '/key/tags', { 'if-match': `W/${String(etag)}` });
    expect(failed.json()).toMatchObject({ status: 412, detail: expect.stringContaining(`send ${String(etag)}`) });
  });

  test.each<[string, (tag: string) => Record<string, string>, number]>([
    ['a list with its tag', (tag) => ({ 'if-match': `"1", ${tag}` }), 200],
    ['a list without it', () => ({ 'if-match': '"1", "2"' }), 412],
    ['a list with it, weak', (tag) => ({ 'if-match': `"1", W/${tag}` }), 412],
    ['another tag that it must not have', () => ({ 'if-none-match': '"1"' }), 200],
    ['its tag, which it must not have', (tag) => ({ 'if-none-match': `"1", ${tag}` }), 412],
    ['its weak tag, which it must not have', (tag) => ({ 'if-none-match': `W/${tag}` }), 412],
    ['both headers, both true', (tag) => ({ 'if-match': tag, 'if-none-match': '"1"' }), 200],
    ['both headers, one false', (tag) => ({ 'if-match': '*', 'if-none-match': tag }), 412],
  ])('a write with %s', async (_what, headersOf, status) => {
    await send('PUT', '/key/listed', {});
    const etag = String((await send('PUT', '/key/listed', {})).headers.etag);
    const revision = http.store.revision();
    const written = await send('PUT', '/key/listed', headersOf(etag), '2');
    expect([written.statusCode, http.store.revision()]).toEqual([status, revision + (status === 200 ? 1 : 0)]);
  });

  test('a key that does not exist has none of the tags that it must not have', async () => {
    expect((await send('PUT', '/key/brand-new', { 'if-none-match': '"41"' })).statusCode).toBe(200);
    expect((await send('PUT', '/key/not-there', { 'if-match': '"41", "42"' })).statusCode).toBe(412);
  });

  test('another write that comes in between is looked at again', async () => {
    await send('PUT', '/key/raced', {});
    // What this node reads before it writes is old by the time that the write is applied.
    const { keyspace } = http.store.read();
    const present = keyspace.get('raced');
    const get = jest
      .spyOn(keyspace, 'get')
      .mockReturnValue(present && { ...present, modRevision: present.modRevision - 1 });
    const written = await send('PUT', '/key/raced', { 'if-none-match': '"1"' }, '2');
    expect(get).toHaveBeenCalled();
    get.mockRestore();
    expect([written.statusCode, kept(http.store.read().keyspace.get('raced'))?.value]).toEqual([200, '2']);
  });

  test('a list of tags with an Idempotency-Key gets its first answer again', async () => {
    const etag = String((await send('PUT', '/key/listed-once', {})).headers.etag);
    const headers = { 'if-match': `"1", ${etag}`, 'idempotency-key': 'listed-once' };
    const first = await send('PUT', '/key/listed-once', headers, '2');
    expect([first.statusCode, (await send('PUT', '/key/listed-once', headers, '2')).body]).toEqual([200, first.body]);
  });

  test.each<[string, Record<string, string>]>([
    ['no quotes', { 'if-match': '41' }],
    ['typographic quotes', { 'if-none-match': '\u00ab41\u00bb' }],
  ])('a tag with %s on a write is refused', async (_what, headers) => {
    expect((await send('PUT', '/key/tags', headers)).json()).toMatchObject({ status: 400, code: 'INVALID_PARAMETER' });
  });

  test('a condition on several keys is refused instead of ignored', async () => {
    const posted = await send('POST', '/key', { 'if-match': '*' }, '{"a": 1}');
    const deleted = await send('DELETE', '/key?prefix=a', { 'if-none-match': '*' });
    expect([posted.statusCode, deleted.statusCode]).toEqual([400, 400]);
  });
});

describe('conditional reads', () => {
  test.each([
    ['the tag', (tag: string) => tag, 304],
    ['the weak tag', (tag: string) => `W/${tag}`, 304],
    ['a list with the tag', (tag: string) => `"x", ${tag}`, 304],
    ['any tag', () => '*', 304],
    ['another tag', () => '"0"', 200],
    ['nonsense', (tag: string) => tag.slice(1), 200],
  ])('%s answers %i', async (_what, headerOf, status) => {
    const etag = String((await send('PUT', '/key/seen', {})).headers.etag);
    const read = await send('GET', '/key/seen', { 'if-none-match': headerOf(etag) });
    expect([read.statusCode, read.headers.etag]).toEqual([status, etag]);
    expect(read.headers['raftdb-served-by']).toBe('node01');
    expect(read.body).toBe(status === 304 ? '' : '{"seen":1}\n');
  });
});

describe('a read with If-Match', () => {
  test.each([
    ['its tag', (tag: string) => tag, 200],
    ['any tag', () => '*', 200],
    ['another tag', () => '"1"', 412],
    ['its weak tag', (tag: string) => `W/${tag}`, 412],
  ])('and %s answers %i', async (_what, headerOf, status) => {
    const etag = String((await send('PUT', '/key/matched', {})).headers.etag);
    const read = await send('GET', '/key/matched', { 'if-match': headerOf(etag) });
    expect([read.statusCode, read.headers.etag]).toEqual([status, etag]);
  });

  test('of a key that does not exist is 404', async () => {
    expect((await send('GET', '/key/never', { 'if-match': '*' })).statusCode).toBe(404);
  });
});

describe('idempotent writes', () => {
  test('a retry gets the first answer and has no second effect', async () => {
    const headers = { 'idempotency-key': 'retry' };
    const first = await send('PUT', '/key/once', headers, '"v"');
    await send('DELETE', '/key/once', {});
    const retry = await send('PUT', '/key/once?timeout=1s&redirect=false', headers, '"v"');
    expect(retry.body).toBe(first.body);
    expect(http.store.read().keyspace.get('once')).toBeUndefined();
  });

  test('another spelling of the path is the same request', async () => {
    const headers = { 'idempotency-key': 'spelling' };
    const first = await send('PUT', '/key/a/b%20c', headers);
    expect((await send('PUT', '/key/a%2Fb%20%63', headers)).body).toBe(first.body);
  });

  test('a remembered 412 stays one', async () => {
    const headers = { 'idempotency-key': 'failed', 'if-match': '*' };
    expect((await send('PUT', '/key/later', headers)).statusCode).toBe(412);
    await send('PUT', '/key/later', {});
    expect((await send('PUT', '/key/later', headers)).statusCode).toBe(412);
  });

  test.each<[string, 'PUT' | 'DELETE' | 'POST', string, Record<string, string>, string]>([
    ['another body', 'PUT', '/key/one', {}, '2'],
    ['another key', 'PUT', '/key/two', {}, '1'],
    ['another method', 'DELETE', '/key/one', {}, '1'],
    ['a condition', 'PUT', '/key/one', { 'if-match': '*' }, '1'],
    ['another route', 'POST', '/key', {}, '{"one":1}'],
    ['another prefix', 'DELETE', '/key?prefix=one', {}, '1'],
  ])('%s under the same Idempotency-Key is another request', async (_what, method, url, headers, payload) => {
    await send('PUT', '/key/one', { 'idempotency-key': 'reused' });
    const refused = await send(method, url, { 'idempotency-key': 'reused', ...headers }, payload);
    expect(refused.json()).toMatchObject({ status: 422, code: 'IDEMPOTENCY_KEY_REUSED' });
  });

  test('another prefix to delete is another request', async () => {
    const headers = { 'idempotency-key': 'prefix' };
    expect((await send('DELETE', '/key?prefix=one', headers)).statusCode).toBe(200);
    expect((await send('DELETE', '/key?prefix=two', headers)).statusCode).toBe(422);
  });

  test.each(['', 'with space', 'ä', 'x'.repeat(256)])('the Idempotency-Key %j is refused', async (key) => {
    const refused = await send('PUT', '/key/one', { 'idempotency-key': key });
    expect(refused.json()).toMatchObject({ status: 400, code: 'INVALID_PARAMETER' });
  });

  test('255 characters are taken', async () => {
    expect((await send('PUT', '/key/long', { 'idempotency-key': '~'.repeat(255) })).statusCode).toBe(200);
  });

  test('a full table refuses a new key and says when to come back', async () => {
    const full = await startHttp({}, { limits: { entriesMax: 1, bytesMax: 1_000_000 } });
    const put = async (key: string) =>
      full.app.inject({ method: 'PUT', url: '/key/a', payload: '1', headers: { 'idempotency-key': key } });
    expect((await put('first')).statusCode).toBe(200);
    const refused = await put('second');
    expect(refused.json()).toMatchObject({ status: 503, code: 'OVERLOADED' });
    expect(['1', '2', '3']).toContain(refused.headers['retry-after']);
    await full.close();
  });

  test.each([
    ['0s', 200, undefined],
    ['30s', 200, undefined],
    ['31s', 504, 'OUTCOME_UNKNOWN'],
    ['31', 400, 'INVALID_PARAMETER'],
  ])('with a retention of a minute, a retry of age %s gets %i', async (age, status, code) => {
    const brief = await startHttp({ idempotencyRetentionMs: 60_000 });
    const headers = { 'idempotency-key': 'k', 'idempotency-age': age };
    const response = await brief.app.inject({ method: 'PUT', url: '/key/a', payload: '1', headers });
    const isStored = (await brief.app.inject({ url: '/key/a' })).statusCode === 200;
    expect([response.statusCode, response.json<{ code?: string }>().code, isStored]).toEqual([
      status,
      code,
      status === 200,
    ]);
    await brief.close();
  });

  test('the log carries how long an answer is remembered', async () => {
    const brief = await startHttp({ idempotencyRetentionMs: 4711 });
    await brief.app.inject({ method: 'PUT', url: '/key/a', payload: '1', headers: { 'idempotency-key': 'k' } });
    expect(brief.raft.lastCommand?.idempotency).toMatchObject({ key: 'k', retentionMs: 4711 });
    await brief.close();
  });
});
