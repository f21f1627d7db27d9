import { gzipSync } from 'node:zlib';
import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { compactJson, exactJson } from '../../../client/src/exact-json.js';
import { detectSource } from '../../src/import-export/detect-source.js';
import type { Entry, Skipped } from '../../src/import-export/entry.js';
import { readEntries } from '../../src/import-export/read-entries.js';
import type { ReadOptions } from '../../src/import-export/read-entries.js';
import { exportOf, jsonText, keysWithJson } from '../support/json-texts.js';

const header = { cluster_id: 7707243834458844590n.toString(), revision: 1 };
const base64 = (value: string): string => Buffer.from(value).toString('base64');

async function read(
  content: string | Buffer,
  options: Partial<ReadOptions> = {},
  chunkBytes = 7,
): Promise<readonly (Entry | Skipped)[]> {
  const bytes = Buffer.from(content);
  const chunks = Array.from({ length: Math.ceil(bytes.length / chunkBytes) }, (_, index) =>
    bytes.subarray(index * chunkBytes, (index + 1) * chunkBytes),
  );
  const file = { name: 'The file', chunks: () => chunks };
  const entries = [];
  for await (const entry of readEntries(file, { source: await detectSource(file), ...options })) {
    entries.push(entry);
  }
  return entries;
}

it('reads any export back exactly, in any encoding and cut into any chunks', async () => {
  const encodings = fc.constantFrom('utf8', 'utf16le');
  const property = fc.property(
    keysWithJson(5),
    encodings,
    fc.integer({ min: 2, max: 80 }),
    async (pairs, encoding, size) => {
      expect(await read(Buffer.from(`\ufeff${exportOf(pairs)}`, encoding), {}, size)).toEqual(
        pairs.map(([key, json]) => ({ key, json })),
      );
    },
  );
  await fc.assert(property, { seed: 1, numRuns: 300 });
});

it('accepts a damaged file only if it is still JSON', async () => {
  const edits = fc.constantFrom('', ',', ':', '"', '}', ']', '0', '\\', '\n');
  const property = fc.property(jsonText, fc.nat(), edits, async (json, position, edit) => {
    const characters = Array.from(`{"a":${json} } `);
    characters[1 + (position % (characters.length - 1))] = edit;
    const text = characters.join('');
    const [ours, reference] = await Promise.allSettled([read(text), Promise.resolve(text).then(JSON.parse)]);
    expect(ours.status).toBe(reference.status);
  });
  await fc.assert(property, { seed: 1, numRuns: 1000 });
});

it('keeps the text of the values in a response', async () => {
  const property = fc.property(jsonText, (json) => {
    const response = `{"items":[{"key":${JSON.stringify(json)},"value":${json},"previous":${json}}],"revision":3}`;
    const parsed = exactJson.parse(response);
    expect(parsed).toMatchObject({ items: [{ key: json }], revision: 3 });
    expect(exactJson.stringify(parsed)).toBe(response);
    expect(JSON.parse(compactJson(parsed))).toEqual(JSON.parse(response));
    expect(compactJson(parsed)).not.toContain('\n');
  });
  await fc.assert(property, { seed: 1, numRuns: 300 });
});

it('finds nothing in the export of an empty etcd', async () => {
  expect(await read(JSON.stringify({ header }))).toEqual([]);
});

it.each([
  { header: 'x', kvs: [], flags: 0 },
  { header, other: 1 },
])('takes the keys of %j for those of raftdb', async (content) => {
  expect(await read(JSON.stringify(content))).toEqual(
    Object.entries(content).map(([key, value]) => ({ key, json: JSON.stringify(value) })),
  );
});

it.each([
  ['[{"key":"a","value":"text","modRevision":3}]', 'raftctl export'],
  ['[{"key":"a","flags":0,"value":443}]', 'base64'],
  ['[{"key":"a","flags":0,"value":"my-value"}]', 'base64'],
  ['[{"key":"a","flags":0,"value":"plain text!"}]', 'base64'],
  [JSON.stringify({ header, kvs: [], more: true }), '--partial'],
  ['{\n"a": 1,\n"b": x}', 'line 3'],
  ['{"a": 1', 'truncated'],
  ['{"a": [1,]}', 'not JSON'],
  ['{"a": 1}{"b": 2}', 'not JSON'],
  ['', 'empty'],
])('refuses %j', async (text, message) => {
  await expect(read(text)).rejects.toThrow(message);
});

it('takes no etcd key for a folder, and accepts one page on request', async () => {
  // The base64 of the first key ends with a slash.
  const keys = ['ab?', 'folder/'];
  const page = JSON.stringify({ kvs: keys.map((key) => ({ key: base64(key) })), header, more: true });
  expect(await read(page, { partial: true })).toEqual(keys.map((key) => ({ key, json: '""' })));
});

it('skips what no cluster accepts', async () => {
  const nested = (depth: number): string => '['.repeat(depth) + ']'.repeat(depth);
  const entries = await read(
    exportOf([
      ['', '1'],
      ['é'.repeat(513), '1'],
      ['half', '"\\ud800x"'],
      ['a', nested(129)],
      ['b', nested(128)],
    ]),
  );
  expect(entries.map((entry) => 'why' in entry)).toEqual([true, true, true, true, false]);
});

it.each([
  ['1.10\n', '1.10'],
  ['{"id": 12345678901234567890, "id": 0.50}', '{"id": 12345678901234567890, "id": 0.50}'],
  ['{"__proto__": 1e999}', '{"__proto__": 1e999}'],
  ['no JSON', '"no JSON"'],
])('--json keeps the spelling of %j', async (text, json) => {
  const kvs = [{ key: base64('a'), value: base64(text) }];
  expect(await read(JSON.stringify({ header, kvs }), { json: true })).toEqual([{ key: 'a', json }]);
});

it.each(['Pz8/Pj4+', 'Pz8_Pj4-'])('reads either base64 alphabet: %s', async (value) => {
  expect(await read(JSON.stringify([{ key: 'a', flags: 0, value }]))).toEqual([{ key: 'a', json: '"???>>>"' }]);
});

it('reads binary values of every format as bytes, and texts exactly', async () => {
  const text = '\ufeff a\r\n\0\n\n';
  const expected = [
    { key: 'a', bytes: Buffer.of(0xff, 0xfe) },
    { key: 'b', json: JSON.stringify(text) },
  ];
  const pairs = [
    { key: 'a', value: '//4=' },
    { key: 'b', value: base64(text) },
  ];
  const kvs = pairs.map(({ key, value }) => ({ key: base64(key), mod_revision: 2, value }));
  const fromHttp = pairs.map(({ key, value }) => ({ LockIndex: 0, Key: key, Flags: 0, Value: value, ModifyIndex: 9 }));
  for (const dump of [{ 'a\0base64': '//4=', b: text }, { header, kvs }, { kvs }, pairs, fromHttp]) {
    expect(await read(JSON.stringify(dump))).toEqual(expected);
  }
});

it('reads the null of Consul as an empty value, and skips a lock', async () => {
  const dump = [
    { key: 'a', value: null },
    { Key: 'b', Flags: 0, Value: null, Session: 'adf4238a' },
  ];
  expect(await read(JSON.stringify(dump))).toEqual([
    { key: 'a', json: '""' },
    { key: 'b', why: 'it is locked by a session' },
  ]);
});

const item = { key: 'a', value: 'YQ==', createRevision: 1, modRevision: 1, version: 1 };

it.each<[string, object, string]>([
  ['a raftdb page', { items: [item], next: null, revision: 1 }, 'a page of a raftdb listing'],
  ['an empty raftdb page', { items: [], prefixes: ['a/'], next: null, revision: 1 }, 'a page of a raftdb listing'],
  ['a raftdb history', { changes: [{ revision: 1 }], next: null, revision: 1 }, 'the history'],
  ['get -o json', item, 'one raftdb key'],
  ['ls -o json', [item], "is not Consul's"],
  ['a transaction', { then: [{ op: 'get', key: 'a' }] }, 'raftctl txn'],
  ['etcd v2', { action: 'get', node: { dir: true, nodes: [] } }, 'etcd v2'],
  ['an etcd transaction', { header, succeeded: true, responses: [] }, 'etcd transaction'],
  ['etcd members', { header, members: [{ peerURLs: [] }] }, 'etcd member list'],
  ['etcdctl -w protobuf', Buffer.of(0x0a, 0x1a, 0x08, 0xb2), '-w json'],
  ['an etcd watch', { Header: header, Events: [], Created: false }, 'etcd watch'],
  ['the kvs of etcd alone', [{ key: 'YQ==', mod_revision: 2, value: 'YQ==' }], "is not Consul's"],
  ['one Consul entry', { Key: 'a', Value: 'YQ==', ModifyIndex: 9 }, 'one Consul entry'],
  ['a Consul transaction', { Results: [{ KV: { Key: 'a' } }], Errors: null }, 'Consul transaction'],
  ['plain words that are valid base64', [{ key: 'a', value: 'blue' }], 'looks like plain text'],
  ['exported bytes that are damaged', { 'a\0base64': '//4!' }, 'base64'],
  ['a raftdb backup', Buffer.from('RAFTDBB\u0002'), 'raftctl restore'],
  ['an etcd snapshot', Buffer.from('00000000000000000400000000000000edda0ced02000000', 'hex'), 'etcd snapshot'],
  ['a Consul snapshot', gzipSync('meta.json'), 'consul kv export'],
  ['etcdctl without -w json', Buffer.from('app/color\nblue\n'), '-w json'],
])('refuses %s with the remedy', async (_name, dump, message) => {
  await expect(read(Buffer.isBuffer(dump) ? dump : JSON.stringify(dump), {}, 64)).rejects.toThrow(message);
});

it.each([
  { items: [{ id: 1 }], next: 2, revision: 3 },
  { action: 'deploy', node: { name: 'a' } },
  { items: [], next: null, revision: 1, zone: 'a' },
])('takes %j for an export, although it resembles another dump', async (content) => {
  expect(await read(JSON.stringify(content))).toHaveLength(Object.keys(content).length);
});
