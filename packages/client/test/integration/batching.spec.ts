import { afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals';
import { Deferred } from '../../../../src/shared/lib/deferred.js';
import { exactJson, FetchTransport, RaftdbClient, rawJson } from '../../src/index.js';
import type { ClientOptions, HttpAnswer, HttpRequest } from '../../src/index.js';
import type { TestServer } from '../../src/testing/test-server.js';
import { shiftWallClock, startVirtualClock, stopVirtualClock } from '../support/clock.js';
import { optionsThrough, startTestServer } from '../support/in-memory-server.js';
import { problem, silence } from '../support/scripted-client.js';
import type { Sent } from '../support/scripted-client.js';

type Between = (request: HttpRequest, send: () => Promise<HttpAnswer>) => Promise<HttpAnswer>;

let server: TestServer;
let client: RaftdbClient;
let sent: HttpRequest[];

beforeEach(async () => {
  startVirtualClock();
  server = await startAtLevel();
});

afterEach(async () => {
  await client.close();
  await server.stop();
  stopVirtualClock();
});

const isProbe = ({ body }: HttpRequest) => typeof body === 'string' && body.trimEnd() === '{"operations":[]}';
const isBatch = (request: HttpRequest) => request.path.startsWith('/batch') && !isProbe(request);
const keys = (count: number) => Array.from({ length: count }, (_, index) => `k${index}`);
const putAll = (count: number) => Promise.all(keys(count).map((key) => client.put(key, key)));
const outcomes = (calls: Promise<unknown>[]) => Promise.all(calls.map((call) => call.catch((error: unknown) => error)));
const respond = (request: HttpRequest, response: Response) =>
  new FetchTransport(() => Promise.resolve(response)).send(request);

/** A new cluster raises its level a moment after its start, and a write of bytes waits for that. */
async function startAtLevel(): Promise<TestServer> {
  const started = await startTestServer();
  const first = new RaftdbClient(started.options());
  await first.put('level', Uint8Array.of(1));
  await first.delete('level');
  await first.close();
  return started;
}

function connect(between: Between = (_, send) => send(), options: Partial<ClientOptions> = {}): void {
  sent = [];
  const through = optionsThrough(server, (request, send) => {
    sent.push(request);
    return between(request, send);
  });
  client = new RaftdbClient({ ...through, ...options });
}

/** Handles the first batch in its own way. */
function onFirstBatch(handle: Between): Between {
  return (request, send) => (isBatch(request) && sent.filter(isBatch).length === 1 ? handle(request, send) : send());
}

test('a lone call leaves before it returns, and calls one after the other never meet a batch', async () => {
  connect();
  const first = client.put('a', 1);
  expect(sent).toHaveLength(1);
  await first;
  await client.get('a');
  await client.delete('a');
  expect(sent.map(({ method, path }) => `${method} ${path}`)).toEqual(['PUT /key/a', 'GET /key/a', 'DELETE /key/a']);
});

test('concurrent raw reads share batches that keep the stored text, apart from those of parsed reads', async () => {
  connect();
  const exact = new RaftdbClient({ ...server.options(), json: exactJson });
  await Promise.all(keys(50).map((key) => exact.put(key, rawJson('[ 1.0 ]'))));
  await exact.close();
  const reads = await Promise.all(keys(50).map((key) => Promise.all([client.getRaw(key), client.get(key)])));
  expect(reads.map(([raw, parsed]) => [new TextDecoder().decode(raw), parsed])).toEqual(
    keys(50).map(() => ['[ 1.0 ]', [1]]),
  );
  expect(sent.length).toBeLessThan(10);
});

test('a thousand concurrent calls take few requests, and each has its own result', async () => {
  connect();
  const written = await putAll(1000);
  const items = await Promise.all(keys(1000).map((key) => client.getItem(key, { level: 'consistent' })));
  expect(items.map((item) => [item?.value, item?.modRevision])).toEqual(
    keys(1000).map((key, index) => [key, written[index]?.revision]),
  );
  expect(new Set(written.map(({ revision }) => revision)).size).toBe(1000);
  expect(sent.length).toBeLessThan(50);
});

test('a burst that recurs leaves as one request, and lone calls after it soon leave at once again', async () => {
  connect();
  await putAll(64);
  sent = [];
  await putAll(64);
  await client.put('a', 1);
  const next = client.put('b', 1);
  expect(sent.map(({ path }) => path)).toEqual(['/batch', '/key/a', '/key/b']);
  await next;
});

test('results and errors are those of single requests', async () => {
  const results: unknown[][] = [];
  for (const batching of [false, true]) {
    const own = await startAtLevel();
    connect(undefined, { ...own.options(), batching });
    await client.putMany({ old: { value: 1, encoding: 'base64' }, gone: 2, bytes: Uint8Array.of(255) });
    const calls = [
      ...[client.get('old'), client.get('old'), client.get('bytes'), client.get('none'), client.get('')],
      ...[client.getItem('bytes'), client.getItem('none'), client.get('old', { level: 'other' as 'stale' })],
      ...[
        client.put('new', 1),
        client.put('new2', Uint8Array.of(1), { ttl: '1m' }),
        client.put('old', 2, { ifMissing: true }),
      ],
      ...[
        client.put('none', 1, { ifRevision: '*' }),
        client.put('a', 1, { ttl: '5' }),
        client.put('a', 1, { lease: 'abc' }),
      ],
      ...[
        client.put('a', NaN),
        client.put('x'.repeat(1025), 1),
        client.delete('gone'),
        client.delete('old', { ifRevision: 9 }),
      ],
    ];
    // The order of concurrent writes, and so their revisions, may differ.
    const shown = (outcome: unknown) =>
      outcome instanceof Error
        ? { ...(outcome as object), message: outcome.message, requestId: typeof Reflect.get(outcome, 'requestId') }
        : JSON.stringify(outcome, (name, value: unknown) => (name === 'revision' ? typeof value : value));
    results.push((await outcomes(calls)).map(shown));
    await client.close();
    await own.stop();
  }
  expect(results[1]).toEqual(results[0]);
});

describe('no other call is affected by', () => {
  test.each([
    ['a lone surrogate', '\ud800'],
    ['deep nesting', JSON.parse('['.repeat(129) + ']'.repeat(129)) as unknown],
  ])('%s, even if the first attempt is lost', async (_, invalid) => {
    connect(onFirstBatch(() => Promise.reject(new Error('the connection broke'))));
    const calls = ['a', 'b', invalid, 'c'].map((value, index) => client.put(`k${index}`, value));
    expect(await outcomes(calls)).toMatchObject([{}, {}, { code: 'INVALID_JSON' }, {}]);
    expect(await client.count()).toBe(3);
  });

  test('a raw text that would add to its operation', async () => {
    connect(undefined, { json: exactJson });
    const calls = ['1', '2', '3},{"op":"delete","key":"k1"', '4'].map((text, index) =>
      client.put(`k${index}`, rawJson(text)),
    );
    expect(await outcomes(calls)).toMatchObject([{}, {}, { code: 'INVALID_JSON' }, {}]);
    expect(await client.count()).toBe(3);
  });

  test('a value that the format cannot parse', async () => {
    const parse = (text: string): unknown => JSON.parse(text.replace('"k2"}', '!').replace('"value":"k2"', '!'));
    connect(undefined, { json: { parse, stringify: JSON.stringify } });
    await putAll(4);
    expect(await outcomes(keys(4).map((key) => client.get(key)))).toMatchObject([
      'k0',
      'k1',
      { code: 'PARSE_FAILED' },
      'k3',
    ]);
  });

  test('values that are too large for one response', async () => {
    connect();
    const value = 'x'.repeat(600_000);
    await client.put('large', value);
    expect(await Promise.all(keys(4).map(async () => (await client.get('large')) === value))).toEqual([
      true,
      true,
      true,
      true,
    ]);
  });

  test('a short timeout', async () => {
    const expired = new Deferred<void>();
    const frozen = new FetchTransport((_url, init) => silence(init as Sent));
    connect((request, send) => {
      const isHasty = JSON.stringify([request.path, request.body]).includes('hasty');
      return isHasty ? frozen.send(request) : isProbe(request) ? send() : expired.promise.then(send);
    });
    const patient = putAll(3);
    const hasty = outcomes(keys(3).map((key) => client.put(`hasty/${key}`, 1, { timeoutMs: 100 })));
    expect(await hasty).toMatchObject(keys(3).map(() => ({ code: 'UNREACHABLE' })));
    expired.resolve();
    await patient;
    expect(await client.count()).toBe(3);
  });

  test('an abort before the batch is sent', async () => {
    connect();
    const controllers = keys(4).map(() => new AbortController());
    const calls = controllers.map(({ signal }, index) => client.put(`k${index}`, 1, { signal }));
    controllers[2]?.abort('unwanted');
    expect(await outcomes(calls)).toMatchObject([{}, {}, 'unwanted', {}]);
    expect(sent.find(isBatch)?.body).not.toContain('k2');
  });

  test('an abort between two attempts, whose call the retry leaves out', async () => {
    const controllers = keys(4).map(() => new AbortController());
    connect(
      onFirstBatch(() => {
        controllers[2]?.abort('unwanted');
        return Promise.reject(new Error('the connection broke'));
      }),
    );
    const calls = controllers.map(({ signal }, index) => client.put(`k${index}`, 1, { signal }));
    expect(await outcomes(calls)).toMatchObject([{}, {}, 'unwanted', {}]);
    expect((await client.page()).items.map(({ key }) => key)).toEqual(['k0', 'k1', 'k3']);
  });
});

test('after a lost response the batch is repeated, and each write takes effect once', async () => {
  connect(onFirstBatch((_, send) => send().then(() => Promise.reject(new Error('the connection broke')))));
  await putAll(5);
  expect((await client.page()).items.map(({ version }) => version)).toEqual([1, 1, 1, 1, 1]);
  expect(sent.filter(isBatch).map(({ headers }) => 'idempotency-age' in headers)).toEqual([false, true]);
});

test('writes that may have happened are not sent alone after a refusal', async () => {
  const lose = onFirstBatch((_, send) => send().then(() => Promise.reject(new Error('the connection broke'))));
  connect((request, send) =>
    sent.filter(isBatch).length > 1 ? respond(request, problem(401, 'UNAUTHENTICATED')) : lose(request, send),
  );
  const unknown = { code: 'OUTCOME_UNKNOWN', mayHaveHappened: true };
  expect(await outcomes(keys(3).map((key) => client.put(key, 1)))).toMatchObject([{}, unknown, unknown]);
  expect(sent.filter(({ method }) => method === 'PUT')).toHaveLength(1);
});

test('writes take effect once if a node without a leader refuses their batch, and a copy of it arrives later', async () => {
  const copies: (() => Promise<HttpAnswer>)[] = [];
  connect(
    onFirstBatch((request, send) => {
      copies.push(send);
      return respond(request, problem(503, 'NO_LEADER'));
    }),
  );
  await putAll(3);
  expect(await Promise.all(copies.map(async (send) => (await send()).status))).toEqual([200]);
  expect(await client.getItem('k2')).toMatchObject({ version: 1 });
});

test('a read never joins a request that was sent before it was made', async () => {
  const [answered, released] = [new Deferred<void>(), new Deferred<void>()];
  connect(
    onFirstBatch(async (_, send) => {
      const response = await send();
      answered.resolve();
      await released.promise;
      return response;
    }),
  );
  await client.put('a', 'old');
  const early = Promise.all(keys(3).map(() => client.get('a')));
  await answered.promise;
  await client.put('a', 'new');
  expect(await Promise.all(keys(3).map(() => client.get('a')))).toEqual(['new', 'new', 'new']);
  released.resolve();
  await early;
});

test('writes under a lock keep their fence', async () => {
  connect();
  const work = client.lock('job', async (held) => {
    await Promise.all(keys(3).map((key) => held.put(key, 1)));
    await client.request('DELETE', `/lock/job?fence=${held.fence}`);
    const lost = { code: 'LOCK_LOST' };
    expect(await outcomes(keys(3).map((key) => held.put(key, 2)))).toMatchObject([lost, lost, lost]);
  });
  await expect(work).rejects.toMatchObject({ code: 'LOCK_LOST' });
  expect(sent.find(isBatch)?.headers).toHaveProperty('raftdb-cluster-id');
  expect(await client.get('k2')).toBe(1);
});

test.each<[string, (request: HttpRequest) => Promise<HttpAnswer>]>([
  ...[403, 404, 502].map((status): [string, (request: HttpRequest) => Promise<HttpAnswer>] => [
    `a proxy that responds with ${status}`,
    (request) => respond(request, new Response('no', { status })),
  ]),
  ['a proxy that serves a page', (request) => respond(request, new Response('{}'))],
  ['a browser that blocks the request', () => Promise.reject(new TypeError('Failed to fetch'))],
])('%s gets single requests, until a later probe succeeds', async (_, refuse) => {
  let isRefused = true;
  const reports: string[] = [];
  connect((request, send) => (isRefused && request.path.startsWith('/batch') ? refuse(request) : send()), {
    onAttempt: ({ route }) => reports.push(route),
  });
  await putAll(5);
  await putAll(5);
  expect([sent.filter(isProbe).length, sent.filter(isBatch).length, reports]).toEqual([
    1,
    0,
    keys(10).map(() => 'key'),
  ]);
  isRefused = false;
  shiftWallClock(5000);
  await putAll(5);
  await putAll(5);
  expect(sent.some(isBatch)).toBe(true);
});

describe.each<[string, (request: HttpRequest) => Promise<HttpAnswer>]>([
  ['closes the connection', () => Promise.reject(new Error('the connection broke'))],
  ['responds with 502', (request) => respond(request, new Response('no', { status: 502 }))],
  ['serves a page', (request) => respond(request, new Response('<html>'))],
])('a proxy that %s for a long body', (_, refuse) => {
  let lengthMax: number;

  beforeEach(() => {
    lengthMax = 50;
    const between: Between = (request, send) => {
      const isRefused = typeof request.body === 'string' && request.body.length > lengthMax;
      shiftWallClock(isRefused && isBatch(request) ? 20_000 : 0);
      return isRefused ? refuse(request) : send();
    };
    connect(between, { timeoutMs: 55_000 });
  });

  test('fails one batch of writes, and gets no other until a probe of that size passes', async () => {
    const [, batched] = await outcomes(keys(5).map((key) => client.put(key, key)));
    expect(batched).toMatchObject({ mayHaveHappened: true });
    const isBatchedLater = async () => {
      sent = [];
      shiftWallClock(300_000);
      await putAll(5);
      await putAll(5);
      return sent.some(isBatch);
    };
    expect(await isBatchedLater()).toBe(false);
    lengthMax = Infinity;
    expect(await isBatchedLater()).toBe(true);
  });

  test('fails no read', async () => {
    await client.put('a', 1);
    expect(await Promise.all(keys(5).map(() => client.get('a')))).toEqual([1, 1, 1, 1, 1]);
  });
});

test('after a batch has timed out in its first attempt, the next one waits for a probe of its size', async () => {
  const hang = onFirstBatch(() => {
    shiftWallClock(60_000);
    return Promise.reject(new DOMException('no response', 'TimeoutError'));
  });
  connect(hang);
  const [, batched] = await outcomes(keys(4).map((key) => client.put(key, key)));
  expect(batched).toMatchObject({ code: 'UNREACHABLE' });
  await putAll(4);
  const [, ...later] = sent.filter(({ path }) => path === '/batch');
  expect(later.map(isProbe)).toEqual([false, true, false]);
  expect(new Set(later.slice(0, 2).map(({ body }) => (body as string).length)).size).toBe(1);
});

test('writes go alone if a proxy limits the rate of batches', async () => {
  const init = { status: 429, headers: { 'retry-after': '60' } };
  connect((request, send) => (isBatch(request) ? respond(request, new Response('no', init)) : send()));
  await putAll(4);
  await putAll(4);
  expect(sent.filter(isBatch)).toHaveLength(1);
});

test('a forbidden read of a batch is not sent again', async () => {
  const forbidden = { status: 403, code: 'FORBIDDEN' };
  connect(onFirstBatch((request) => respond(request, Response.json({ results: [forbidden, forbidden] }))));
  expect(await outcomes(keys(3).map((key) => client.get(key)))).toMatchObject([undefined, forbidden, forbidden]);
});

test.each([
  [429, 'TOO_MANY_REQUESTS'],
  [507, 'STORAGE_FULL'],
  [413, 'BODY_TOO_LARGE'],
])('the calls of a batch that gets %i are sent alone', async (status, code) => {
  const members = status === 507 ? { usedBytes: 2, limitBytes: 1 } : { limit: 'requests' };
  connect(onFirstBatch((request) => respond(request, problem(status, code, members))));
  await putAll(4);
  expect(sent.filter(({ method }) => method === 'PUT')).toHaveLength(4);
});

describe('a batch that is refused for the rate limit, while a proxy has made a copy of it,', () => {
  const init = { status: 429, headers: { 'retry-after': '60' } };
  const limited = (request: HttpRequest) =>
    respond(request, Response.json({ code: 'TOO_MANY_REQUESTS', limit: 'requests' }, init));
  const versions = () => Promise.all(keys(4).map(async (key) => (await client.getItem(key))?.version));

  test('gets the results of the copy if that came first', async () => {
    connect(onFirstBatch((request, send) => send().then(() => limited(request))));
    await putAll(4);
    expect(await versions()).toEqual([1, 1, 1, 1]);
  });

  test('leaves the copy without effect if that comes later', async () => {
    let sendCopy!: () => Promise<HttpAnswer>;
    connect(
      onFirstBatch((request, send) => {
        sendCopy = send;
        return limited(request);
      }),
    );
    await putAll(4);
    expect((await sendCopy()).status).toBe(200);
    expect(await versions()).toEqual([1, 1, 1, 1]);
  });

  test('sends no call alone unless it could be withdrawn', async () => {
    connect((request, send) => (isBatch(request) ? limited(request) : send()));
    const [, ...batched] = await outcomes(keys(4).map((key) => client.put(key, key)));
    expect(batched).toMatchObject(keys(3).map(() => ({ code: 'TOO_MANY_REQUESTS' })));
    expect(sent.filter(({ method }) => method === 'PUT')).toHaveLength(1);
  });
});

test('reads travel alone for a while after a batch of them has met the rate limit', async () => {
  connect(onFirstBatch((request) => respond(request, problem(429, 'TOO_MANY_REQUESTS', { limit: 'requests' }))));
  await Promise.all(keys(4).map((key) => client.get(key)));
  await Promise.all(keys(4).map((key) => client.get(key)));
  expect(sent.filter(isBatch)).toHaveLength(1);
});

test.each([
  ['a node is left out of', { code: 'TOO_MANY_REQUESTS', limit: 'requests' }, { revision: expect.any(Number) }],
  ['a proxy counts towards', {}, { code: 'UNREACHABLE', mayHaveHappened: false }],
])('the time that a withdrawal loses to the 429 of %s the timeout', async (_name, body, outcome) => {
  const init = { status: 429, headers: { 'retry-after': '0.001' } };
  const between: Between = (request, send) => {
    const count = sent.filter(isBatch).length;
    shiftWallClock(isBatch(request) && count > 1 ? 60_000 : 0);
    const refusal = count === 1 ? { code: 'TOO_MANY_REQUESTS', limit: 'requests' } : body;
    return isBatch(request) && count < 3 ? respond(request, Response.json(refusal, init)) : send();
  };
  connect(between, { waitWhenLimited: true, timeoutMs: 100_000 });
  const [, last] = await outcomes(keys(3).map((key) => client.put(key, key)));
  expect(last).toMatchObject(outcome);
});

test('a full disk fails the puts of a batch, but no concurrent delete', async () => {
  const isPutting = (request: HttpRequest) => isBatch(request) && (request.body as string).includes('"put"');
  connect((request, send) => (isPutting(request) ? respond(request, problem(507, 'STORAGE_FULL')) : send()));
  const calls = keys(3).flatMap((key) => [client.put(key, key), client.delete(`old/${key}`)]);
  const [full, deleted] = [{ code: 'STORAGE_FULL', mayHaveHappened: false }, { deleted: 0 }];
  expect((await outcomes(calls)).slice(2)).toMatchObject([full, deleted, full, deleted]);
});

test('a full disk does not fail a delete that is queued between puts to its key', async () => {
  const isPutting = ({ method, path, body }: HttpRequest) =>
    method === 'PUT' || (typeof body === 'string' && body.includes('"put"') && !path.includes('skip='));
  connect((request, send) => (isPutting(request) ? respond(request, problem(507, 'STORAGE_FULL')) : send()));
  const calls = [client.put('k', 1), client.put('k', 2), client.delete('k'), client.put('k', 3)];
  const full = { code: 'STORAGE_FULL', mayHaveHappened: false };
  expect(await outcomes(calls)).toMatchObject([full, full, { deleted: 0 }, full]);
});

test('a reviver of the program sees the response of a single read', async () => {
  const parse = (text: string): unknown =>
    JSON.parse(text, (name, value: unknown) => (name === 'k1' ? 'revived' : value));
  connect(undefined, { json: { parse, stringify: JSON.stringify } });
  await putAll(3);
  expect(await Promise.all(keys(3).map((key) => client.get(key)))).toEqual(['k0', 'revived', 'k2']);
});

test('the option turns it off', async () => {
  connect(undefined, { batching: false });
  await putAll(4);
  expect(sent.map(({ method }) => method)).toEqual(['PUT', 'PUT', 'PUT', 'PUT']);
});

test('concurrent calls end under fake timers', async () => {
  connect();
  stopVirtualClock();
  jest.useFakeTimers();
  expect(await putAll(600)).toHaveLength(600);
});
