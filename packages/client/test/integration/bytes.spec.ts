import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { Deferred } from '../../../../src/shared/lib/deferred.js';
import { exactJson, rawJson } from '../../src/index.js';
import type { HttpAnswer, JsonFormat, RaftdbClient } from '../../src/index.js';
import type { TestServer } from '../../src/testing/test-server.js';
import { closeClients, connect } from '../support/clients.js';
import { startVirtualClock, stopVirtualClock } from '../support/clock.js';
import { optionsThrough, startTestServer } from '../support/in-memory-server.js';

const valueBytesMax = 1024 * 1024;
const one = Uint8Array.of(1, 255);
const two = Uint8Array.of(2, 254, 0);

/** A key at a path, and keys that need a transaction. */
const keysOfEveryKind = ['a/b', 'a//b', '..'];

/** Changes every string, as a reviver of dates changes some. */
const reviving: JsonFormat = {
  parse: (text): unknown =>
    JSON.parse(text, (name, part: unknown) => (['value', 'previous'].includes(name) ? { revived: part } : part)),
  stringify: (value) => JSON.stringify(value),
};

let server: TestServer;
let store: RaftdbClient;

beforeAll(async () => {
  startVirtualClock();
  server = await startTestServer();
  store = connect(server.options());
});

afterAll(async () => {
  await closeClients();
  await server.stop();
  stopVirtualClock();
});

async function all<Item>(items: AsyncIterable<Item>): Promise<Item[]> {
  const found: Item[] = [];
  for await (const item of items) {
    found.push(item);
  }
  return found;
}

function utf8(text: string): Uint8Array {
  return Uint8Array.from(Buffer.from(text));
}

/** Comparing a megabyte element by element takes Jest seconds. */
function hex(bytes: unknown): string {
  return Buffer.from(bytes as Uint8Array).toString('hex');
}

describe.each([
  ['JSON', JSON],
  ['exactJson', exactJson],
  ['reviving', reviving],
])('bytes with the format %s', (name, json) => {
  let client: RaftdbClient;

  beforeAll(() => {
    client = connect({ ...server.options(), json });
  });

  it('come back as they were written', async () => {
    const written = fc.oneof(fc.uint8Array(), fc.string().map(utf8));
    const property = fc.property(fc.constantFrom(...keysOfEveryKind, 'encoding'), written, async (key, bytes) => {
      const { revision } = await client.put(key, bytes);
      expect(await client.get(key)).toStrictEqual(bytes);
      expect(await client.getItem(key)).toMatchObject({ value: bytes, modRevision: revision });
    });
    await fc.assert(property, { seed: 1, numRuns: 40 });
  });

  it('are in listings and in the history, without a marker', async () => {
    const [prefix, key] = [`${name}/list/`, `${name}/list/a`];
    await client.put(key, one);
    await client.put(key, two);
    const revisions = { createRevision: expect.any(Number), modRevision: expect.any(Number), version: 2 };
    const item = { key, value: two, ...revisions };
    expect(await client.getItem(key)).toEqual(item);
    expect(await all(client.list(prefix))).toEqual([item]);
    expect(await all(client.children(prefix))).toEqual([item]);
    expect((await client.page(prefix)).items).toEqual([item]);
    expect((await client.page(prefix, { keysOnly: true })).items).toEqual([{ key, ...revisions }]);
    const history = await all(client.history(key));
    expect(history.map(({ value }) => value)).toEqual([two, one]);
    expect(history[0]).not.toHaveProperty('encoding');
  });

  it('are in watches and copies', async () => {
    const key = `${name}/watched`;
    const { revision: since } = await client.put(key, one);
    const copy = await client.cached(key);
    expect(copy.get(key)).toEqual(one);
    const changed = new Promise((resolve) => copy.onChange(resolve));
    await client.put(key, two);
    await changed;
    expect(copy.getItem(key)).toEqual(await client.getItem(key));
    expect(copy.get(key)).toEqual(two);
    await client.delete(key);
    const events = client.watch({ keys: key, since, previous: true });
    expect((await events.next()).value).toMatchObject({ changes: [{ value: two, previous: one }] });
    expect((await events.next()).value).toHaveProperty('changes', [
      { type: 'delete', key, reason: 'deleted', previous: two },
    ]);
    await events.return();
  });

  it('are written, compared and read by nested transactions', async () => {
    const [key, other] = [`${name}/txn/a`, `${name}/txn/b`];
    await client.put(key, one);
    const then = [
      { op: 'put', key: other, value: two },
      { op: 'get', key },
      { op: 'list', prefix: `${name}/txn/` },
    ] as const;
    const { results } = await client.txn({
      if: [{ key, value: 'Af8=' }],
      else: [{ op: 'txn', if: [{ key, value: one }], then }],
    });
    expect(results).toMatchObject([
      { succeeded: true, results: [{}, { item: { value: one } }, { items: [{ value: one }, { value: two }] }] },
    ]);
  });
});

it('stores only the viewed part of a Buffer', async () => {
  const view = Buffer.from([9, 1, 255, 9]).subarray(1, 3);
  for (const key of keysOfEveryKind) {
    await store.put(key, view);
    expect(await store.get(key)).toStrictEqual(one);
  }
});

it('stores bytes of the maximum size', async () => {
  const bytes = Uint8Array.from({ length: valueBytesMax }, (_, index) => index % 251);
  for (const key of ['large', 'large//']) {
    await store.put(key, bytes);
    expect(hex(await store.get(key))).toBe(hex(bytes));
  }
});

it('leaves JSON alone that looks like bytes', async () => {
  const lookalike = { value: 'Af8=', encoding: 'base64', previous: 'Af8=', previousEncoding: 'base64' };
  await store.putMany({ 'like/a': lookalike, 'like/b': [lookalike], 'like/c': one, encoding: 'base64', value: 'Af8=' });
  expect((await all(store.list('like/'))).map(({ value }) => value)).toEqual([lookalike, [lookalike], one]);
  const values = await Promise.all(['like/a', 'encoding', 'value'].map((key) => store.get(key)));
  expect(values).toEqual([lookalike, 'base64', 'Af8=']);
});

it('applies conditions, lifetimes and fences to bytes', async () => {
  await store.lock('locks/bytes', async (held) => {
    await held.put('fenced/a', one, { ifMissing: true, ttl: '1h' });
    await held.putRaw('fenced/b', one, { ttl: '1h' });
    await held.putMany({ 'fenced/c': one, 'fenced/d': 4 }, { ttl: '1h' });
    await expect(held.put('fenced/a', two, { ifMissing: true })).rejects.toMatchObject({ code: 'CONDITION_FAILED' });
    await expect(held.putRaw('fenced/b', two, { ifRevision: 0 })).rejects.toMatchObject({ code: 'CONDITION_FAILED' });
  });
  const late = store.lock('locks/bytes', async (held) => {
    await store.deletePrefix('locks/bytes/');
    await held.put('fenced/e', one);
  });
  await expect(late).rejects.toMatchObject({ code: 'LOCK_LOST' });
  expect(await all(store.list('fenced/'))).toMatchObject(
    [one, one, one, 4].map((value) => ({ value, remainingMs: expect.any(Number) })),
  );
});

it('writes at most 128 keys at once if one has bytes', async () => {
  const entries = Array.from({ length: 129 }, (_, index) => [`many/${index}`, index === 5 ? one : index] as const);
  await expect(store.putMany(entries)).rejects.toThrow(/at most 128 keys .* Split them/);
  expect(await store.putMany(entries.slice(1))).toEqual({ revision: expect.any(Number) });
  expect([await store.count('many/'), await store.get('many/5')]).toEqual([128, one]);
});

it.each(['put', 'putRaw'] as const)('%s retries with the bytes that it was called with', async (method) => {
  for (const key of keysOfEveryKind) {
    let attempts = 0;
    const lossy = optionsThrough(server, (_request, send) =>
      (attempts += 1) === 1 ? Promise.reject(new Error('lost')) : send(),
    );
    const bytes = Buffer.from(one);
    await store.delete(key);
    const written = connect(lossy)[method](key, bytes);
    bytes.fill(0);
    await written;
    expect([attempts, await store.get(key)]).toEqual([2, one]);
  }
});

it('tells bytes from strings behind a proxy that strips headers, and otherwise needs one request', async () => {
  await store.putMany({ 'get/bytes': one, 'get/alike': 'Af8=', 'get/text': 'a b', 'get/object': { a: 'Af8=' } });
  const requestsFor = async (change: (response: HttpAnswer) => HttpAnswer, batching: boolean): Promise<number> => {
    let requests = 0;
    const batchSent = new Deferred<null>();
    const through = optionsThrough(server, async (_request, send) => {
      requests += 1;
      // If the first call ended before the probe, its repetition would join the waiting batch.
      if (requests === 1) {
        await batchSent.promise;
      } else if (requests === 3) {
        batchSent.resolve(null);
      }
      return send().then(change);
    });
    const client = connect({ ...through, batching });
    const values = await Promise.all(['bytes', 'alike', 'text', 'object'].map((name) => client.get(`get/${name}`)));
    expect(values).toEqual([one, 'Af8=', 'a b', { a: 'Af8=' }]);
    return requests;
  };
  const stripHeaders = (response: HttpAnswer): HttpAnswer => Object.assign(response, { header: () => null });
  expect(await requestsFor((response) => response, false)).toBe(4);
  expect(await requestsFor(stripHeaders, false)).toBe(6);
  // The first call, the probe and one batch. Only the first depends on a header, and is repeated without it.
  expect(await requestsFor((response) => response, true)).toBe(3);
  expect(await requestsFor(stripHeaders, true)).toBe(4);
});

describe.each(keysOfEveryKind)('a file under the key %s', (key) => {
  it('comes back as it was written', async () => {
    const texts = fc.tuple(fc.constantFrom('', '\ufeff', '"'), fc.string({ unit: 'binary' }));
    const files = fc.oneof(
      fc.uint8Array(),
      texts.map((parts) => utf8(parts.join(''))),
    );
    const property = fc.property(files, async (file) => {
      await store.putRaw(key, file);
      expect(hex(await store.getRaw(key))).toBe(hex(file));
    });
    await fc.assert(property, { seed: 2, numRuns: 40 });
  });

  it('is a string if it is UTF-8', async () => {
    for (const text of ['', '\ufeffa: é\r\n', '{"a": 1}\n']) {
      await store.putRaw(key, utf8(text));
      expect(await store.get(key)).toBe(text);
    }
  });

  it.each(['\n', '\0'])('is bytes if the escapes of %j exceed the limit', async (character) => {
    const file = Buffer.alloc(valueBytesMax, character);
    await store.putRaw(key, file);
    const value = await store.get(key);
    expect(value).toBeInstanceOf(Uint8Array);
    expect(hex(value)).toBe(hex(file));
  });
});

it('reads other JSON as a file with its stored text', async () => {
  const exact = connect({ ...server.options(), json: exactJson });
  for (const text of ['{ "value": 1.0,\n "encoding": "base64" }', '12345678901234567890', 'null']) {
    await exact.put('json', rawJson(text));
    expect(hex(await store.getRaw('json'))).toBe(hex(utf8(text)));
  }
  expect(await store.getRaw('missing')).toBeUndefined();
});
