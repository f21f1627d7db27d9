import { afterAll, beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import { encodeCommand } from '../../../../src/state-machine/index.js';
import type { Command } from '../../../../src/state-machine/index.js';
import { startHttp } from '../../../support/http/http-harness.js';
import type { HttpHarness } from '../../../support/http/http-harness.js';

let http: HttpHarness;

beforeAll(async () => {
  http = await startHttp();
});

afterAll(() => http.close());

beforeEach(() => {
  apply({ kind: 'deletePrefix', prefix: '' });
});

function apply(command: Command): void {
  http.store.apply({ index: 0, timeMs: 5000, data: encodeCommand({ idempotency: null, command }) });
}

/** @returns The revision of the write. */
async function put(key: string, value: string): Promise<number> {
  const answer = await http.app.inject({ method: 'PUT', url: `/key/${key}`, payload: value });
  return answer.json<{ revision: number }>().revision;
}

async function get(path: string) {
  return http.app.inject({ method: 'GET', url: path });
}

describe('a key at an earlier revision', () => {
  test('has the value and the entity tag that it had then', async () => {
    const first = await put('a', '1.50');
    await put('b', '0');
    const last = await put('a', '2');
    const old = await get(`/key/a?revision=${first + 1}`);
    expect([old.statusCode, old.body, old.headers.etag]).toEqual([200, '{"a":1.50}\n', `"${first}"`]);
    expect(old.headers['raftdb-revision']).toBe(String(first + 1));
    expect((await get(`/key/a?revision=${last}&raw=true`)).body).toBe('2');
    expect((await get(`/key/a?revision=${first}&meta=true`)).json()).toMatchObject({ version: 1, modRevision: first });
  });

  test('is not there before it was made and after it was deleted', async () => {
    const made = await put('a', '1');
    apply({ kind: 'delete', key: 'a', condition: null });
    const answers = await Promise.all([made - 1, made, made + 1].map((revision) => get(`/key/a?revision=${revision}`)));
    expect(answers.map(({ statusCode }) => statusCode)).toEqual([404, 200, 404]);
    expect(answers[0]?.json()).toMatchObject({ detail: `Nothing was stored under this key at revision ${made - 1}.` });
  });

  test('is 504 if the revision is newer than the store, and is awaited', async () => {
    const revision = http.store.revision() + 1;
    expect((await get(`/key/a?revision=${revision}&timeout=50ms`)).json()).toMatchObject({ code: 'TIMEOUT' });
  });
});

test('pages of a list are of one moment', async () => {
  await put('l/a', '1');
  await put('l/b', '1');
  const revision = await put('l/d', '1');
  const first = (await get('/key?prefix=l/&limit=1')).json<{ next: string; revision: number }>();
  await put('l/a', '2');
  await put('l/c', '2');
  apply({ kind: 'delete', key: 'l/d', condition: null });
  const rest = await get(`/key?prefix=l/&after=${first.next}&revision=${first.revision}`);
  expect(rest.json()).toMatchObject({ items: [{ key: 'l/b' }, { key: 'l/d', value: 1 }], next: null, revision });
  expect((await get(`/key?prefix=l/&countOnly=true&revision=${revision}`)).json()).toEqual({ count: 3, revision });
});

test('a revision before the history is gone, and the answer names the oldest one', async () => {
  apply({ kind: 'history', bytesMax: 0, sinceRevision: 0, epochMs: 0 });
  const revision = await put('a', '1');
  apply({ kind: 'history', bytesMax: 1_000_000, sinceRevision: 0, epochMs: 0 });
  for (const path of [`/key/a?revision=${revision - 1}`, `/key?revision=${revision - 1}`]) {
    const gone = await get(path);
    expect([gone.statusCode, gone.json()]).toMatchObject([410, { code: 'REVISION_GONE', revision, oldest: revision }]);
  }
  expect((await get(`/key/a?revision=${revision}`)).json()).toEqual({ a: 1 });
});

describe('the history of a key', () => {
  test('has its changes, newest first, with the time of day', async () => {
    apply({ kind: 'history', bytesMax: 1_000_000, sinceRevision: http.store.revision(), epochMs: 1_700_000_000_000 });
    const first = await put('h', '"x"');
    apply({ kind: 'delete', key: 'h', condition: null });
    const [time, token] = ['2023-11-14T22:13:25.000Z', null];
    const answer = await get('/key/h?history=true');
    expect(answer.headers['x-content-type-options']).toBe('nosniff');
    expect(answer.json()).toEqual({
      key: 'h',
      changes: [
        { revision: first + 1, type: 'delete', reason: 'deleted', time, token },
        {
          revision: first,
          type: 'put',
          value: 'x',
          createRevision: first,
          modRevision: first,
          version: 1,
          time,
          token,
        },
      ],
      next: null,
      revision: first + 1,
    });
  });

  test('comes in pages', async () => {
    const revisions = [await put('p', '1'), await put('p', '2'), await put('p', '3')].reverse();
    const first = (await get('/key/p?history=true&limit=2')).json<{ changes: { revision: number }[]; next: number }>();
    expect([first.changes.map(({ revision }) => revision), first.next]).toEqual([revisions.slice(0, 2), revisions[1]]);
    const last = (await get(`/key/p?history=true&before=${first.next}`)).json<{ changes: object[]; next: null }>();
    expect(last).toMatchObject({ changes: [{ revision: revisions[2], value: 1 }], next: null });
  });

  test('of a key that never was is 404', async () => {
    expect((await get('/key/never?history=true')).statusCode).toBe(404);
  });

  test.each(['history=true&meta=true', 'history=true&revision=1', 'limit=1', 'before=2'])(
    'refuses parameters that contradict each other: %s',
    async (query) => {
      expect((await get(`/key/a?${query}`)).json()).toMatchObject({ code: 'INVALID_PARAMETER' });
    },
  );
});
