import { readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from '@jest/globals';
import { z } from 'zod';
import { expectFields, ProgramNode } from '../../../support/released/program-node.js';

const node = new ProgramNode();
const bytes = Uint8Array.of(0, 255, 10);

it('the API supports bytes, schemas and batches', async () => {
  await fetch(`${node.url}/key/r/file?raw=true`, { method: 'PUT', body: bytes });
  expect(new Uint8Array(await (await fetch(`${node.url}/key/r/file?raw=true`)).arrayBuffer())).toEqual(bytes);
  const { items } = await node.request<{ items: unknown[] }>('GET', '/key?prefix=r/file');
  expectFields(items[0], { value: 'AP8K', encoding: 'base64' });
  expectFields(await node.request('PUT', '/schema?prefix=r/limits/', { type: 'integer', maximum: 100 }), {
    status: 200,
  });
  const refused = await node.request('PUT', '/key/r/limits/pool', 500);
  expectFields(refused, { status: 422, code: 'SCHEMA_VIOLATION' });
  expectFields(refused.violation, { key: 'r/limits/pool' });
  const operations = [
    { op: 'put', key: 'r/job', value: 1, ifRevision: 0 },
    { op: 'put', key: 'r/job', value: 2, ifRevision: 0 },
    { op: 'put', key: 'r/limits/pool', value: 500 },
    { op: 'get', key: 'r/job' },
    { op: 'delete', key: 'r/file' },
  ];
  const { results } = await node.request<{ results: { status: number; item?: unknown }[] }>('POST', '/batch', {
    operations,
  });
  expect(results.map(({ status }) => status)).toEqual([200, 412, 422, 200, 200]);
  expectFields(results[3]?.item, { key: 'r/job', value: 1 });
});

it('the client supports bytes, updates, schemas and the service registry', () =>
  node.withClient('a node', async (store) => {
    await store.put('c/bytes', bytes);
    expect(new Uint8Array((await store.get<Uint8Array>('c/bytes')) ?? [])).toEqual(bytes);
    await store.putRaw('c/text', Buffer.from('a: 1\n'));
    expect(Buffer.from((await store.getRaw('c/text')) ?? []).toString()).toBe('a: 1\n');
    await Promise.all(
      Array.from({ length: 10 }, () => store.namespace('c/').update<number>('count', (count = 0) => count + 1)),
    );
    expect(await store.get('c/count')).toBe(10);
    await store.publishSchema('flags/', z.object({ percent: z.int().max(100) }));
    await expect(store.put('flags/percent', 150)).rejects.toMatchObject({ code: 'SCHEMA_VIOLATION' });
    const registration = await store.register('services/web', { url: 'here' }, { id: 'one' });
    const web = await store.discover('services/web');
    expectFields(web.pick(), { id: 'one', value: { url: 'here' } });
    // Other languages read instances as keys.
    expect(await store.get('services/web/one')).toEqual({ url: 'here' });
    expect(store.backgroundStatus().every(({ state }) => typeof state === 'string')).toBe(true);
    await registration.deregister();
  }));

it('raftctl stores files, moves keys and imports trees', async () => {
  writeFileSync(`${node.folder}/in`, bytes);
  expectFields(await node.raftctl('put', 't/file', '--file', `${node.folder}/in`), { code: 0 });
  expectFields(await node.raftctl('mv', 't/file', 'moved'), { code: 0 });
  expectFields(await node.raftctl('get', 'moved', '--file', `${node.folder}/out`), { code: 0 });
  expect(new Uint8Array(readFileSync(`${node.folder}/out`))).toEqual(bytes);
  writeFileSync(`${node.folder}/tree.yaml`, 'db:\n  port: 5432\n');
  expectFields(await node.raftctl('import', `${node.folder}/tree.yaml`, '--prefix', 't/', '--prune'), { code: 0 });
  expectFields(await node.raftctl('get', 't/db/port'), { out: '5432\n' });
});
