import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { z } from 'zod';
import { temporaryFolder } from '../../../../test/support/temporary-folder.js';
import { exactJson, rawJson } from '../../src/index.js';
import { storedConfig } from '../../src/nestjs/index.js';
import { connect } from '../support/clients.js';
import { server, store, useTestStore } from '../support/test-store.js';

useTestStore();

const id = 1234567890123456789n;
const value = { id };

it('an update leaves the 64-bit integers of a document as another language has stored them', async () => {
  const other = connect({ ...server.options(), json: exactJson });
  await other.put('a', rawJson(`{"id":${id},"owners":[-9007199254740993],"visits":1}`));
  await store.update<{ visits: number }>('a', (document) => ({ ...document, visits: Number(document?.visits) + 1 }));
  expect(exactJson.stringify(await other.get('a'))).toBe(`{"id":${id},"owners":[-9007199254740993],"visits":2}`);
});

it('every write stores a bigint, and every read returns it, alone or in a batch', async () => {
  const events = store.watch({ keys: 'k/a' });
  await Promise.all([store.put('k/a', value), store.put('k/b', value), store.put('k//', value)]);
  await store.putMany({ 'k/c': value });
  await store.txn({ if: [{ key: 'k/a', value }], then: [{ op: 'put', key: 'k/d', value }] });
  await store.request('PUT', '/key/k/e', { body: value });
  const keys = ['k//', 'k/a', 'k/b', 'k/c', 'k/d', 'k/e'];
  expect(await Promise.all(keys.map((key) => store.get(key)))).toEqual(keys.map(() => value));
  expect((await store.page('k/')).items).toMatchObject(keys.map(() => ({ value })));
  expect(await store.getItem('k/a')).toMatchObject({ value });
  expect((await store.history('k/a').next()).value).toMatchObject({ value });
  expect((await events.next()).value).toMatchObject({ changes: [{ value }] });
  expect((await store.cached('k/')).get('k/a')).toEqual(value);
  expect(await store.request('GET', '/key/k/a')).toEqual({ 'k/a': value });
});

it('sums and revisions stay numbers beside a bigint, and bytes stay bytes', async () => {
  await store.putMany({ a: id, b: new Uint8Array([255]) });
  const by = Number.MAX_SAFE_INTEGER;
  const then = [
    { op: 'increment', key: 'n', by } as const,
    { op: 'get', key: 'a' } as const,
    { op: 'get', key: 'b' } as const,
  ];
  expect(await store.txn({ then })).toMatchObject({
    revision: expect.any(Number),
    results: [{ value: by }, { item: { value: id } }, { item: { value: new Uint8Array([255]) } }],
  });
});

it('locks, their errors and the registry keep a bigint', async () => {
  await store.lock('l', { value }, async () => {
    expect(await store.holder('l')).toMatchObject({ value });
    await expect(connect(server.options()).lock('l', { waitMs: 0 }, () => 0)).rejects.toMatchObject({
      details: { holder: { value } },
    });
  });
  await store.register('web', value);
  expect((await store.discover('web')).instances).toMatchObject([{ value }]);
});

it.each([undefined, exactJson])('a schema keeps its large integers', async (json) => {
  const client = connect({ ...server.options(), json });
  await client.putSchema({ key: 'a' }, { maximum: id });
  expect(await client.listSchemas()).toMatchObject([{ schema: { maximum: id } }]);
});

it('a configuration, its published schema and its copy keep a bigint', async () => {
  const copyFile = join(temporaryFolder(), 'copy.json');
  const schema = z.object({ id: z.coerce.string().pipe(z.coerce.bigint()) });
  await store.put('config', value);
  expect(await store.publishSchema({ key: 'config' }, schema)).toMatchObject({ violations: [] });
  expect(await storedConfig({ ...server.options(), key: 'config', schema, copyFile })()).toEqual(value);
  expect(readFileSync(copyFile, 'utf8')).toBe(`{"id":${id}}`);
  // JavaScript prints these digits for another integer, so they are read as a number.
  await store.put('config', { id: 1234567890123456800n });
  expect(await storedConfig({ ...server.options(), key: 'config', schema })()).toEqual({ id: 1234567890123456800n });
});

it('the option json: JSON rounds instead', async () => {
  await store.put('a', id);
  expect(await connect({ ...server.options(), json: JSON }).get('a')).toBe(Number(id));
});
