import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { bearer, TokenNode } from '../../../support/http/token-node.js';

let node: TokenNode;

beforeEach(async () => {
  node = await TokenNode.start();
});

afterEach(() => node.http.close());

interface Body {
  readonly code?: string;
  readonly fence: number;
  readonly lease: string;
  readonly results?: readonly Body[];
}

async function send(method: string, path: string, body?: unknown, token = node.root): Promise<Body> {
  return (await node.send(method, path, bearer(token), body)).json<Body>();
}

type Members = Readonly<Record<string, string | number>>;

const queryOf = (members: Members) =>
  new URLSearchParams(
    Object.entries(members).map(([name, value]): [string, string] => [name, String(value)]),
  ).toString();

const firstOf = (body: Body) => body.results?.[0] ?? body;

describe.each<[string, (members?: Members, token?: string) => Promise<Body>]>([
  [
    'POST /increment',
    (members = {}, token) => send('POST', `/increment/a/%C3%BC?${queryOf(members)}`, undefined, token),
  ],
  [
    'POST /txn',
    async ({ lock, fence, ...members } = {}, token) => {
      const query = lock === undefined || fence === undefined ? '' : queryOf({ lock, fence });
      return firstOf(
        await send('POST', `/txn?${query}`, { then: [{ op: 'increment', key: 'a/ü', ...members }] }, token),
      );
    },
  ],
  [
    'POST /batch',
    async (members, token) =>
      firstOf(await send('POST', '/batch', { operations: [{ op: 'increment', key: 'a/ü', ...members }] }, token)),
  ],
])('an increment by %s', (_route, add) => {
  const stored = () => send('GET', '/key/a/%C3%BC?meta=true');

  test('returns the sum, and names the key and the bound that it would break', async () => {
    expect(await add({ by: 5, ttl: '1h' })).toMatchObject({ value: 5, revision: 1 });
    expect([await add({ max: 5 }), await add({ by: -6, min: 0 }), await add({ by: -1, max: 3 })]).toMatchObject([
      {
        code: 'OUT_OF_RANGE',
        value: 5,
        detail: expect.stringContaining('"a/ü" is at 5, and adding 1 would give a sum above 5'),
      },
      { code: 'OUT_OF_RANGE', value: 5, detail: expect.stringContaining('below 0') },
      { code: 'OUT_OF_RANGE', value: 5, detail: expect.stringContaining('above 3') },
    ]);
    expect(await stored()).toMatchObject({ value: 5, version: 1, remainingMs: expect.any(Number) });
  });

  test('returns the remaining TTL, also when it is out of range', async () => {
    const remainingMs = expect.closeTo(3_600_000, -6);
    expect([await add({ ttl: '1h' }), await add({ ttl: '9h' }), await add({ max: 2 })]).toMatchObject([
      { value: 1, remainingMs: 3_600_000 },
      { value: 2, remainingMs },
      { code: 'OUT_OF_RANGE', remainingMs },
    ]);
  });

  test.each<[Members, string]>([
    [{ by: 1.5 }, 'by must be an integer'],
    [{ by: 2 ** 53 }, 'by must be an integer'],
    [{ max: 1e300 }, 'max must be an integer'],
    [{ min: '' }, 'min must be an integer'],
    [{ min: 2, max: 1 }, 'min must not be above max'],
    [{ ttl: '1h', lease: '1f' }, 'either ttl or lease'],
    [{ amount: 5 }, 'by, min, max'],
  ])('refuses %j', async (members, cause) => {
    expect(await add(members)).toMatchObject({ code: 'INVALID_PARAMETER', detail: expect.stringContaining(cause) });
    expect(await stored()).toMatchObject({ code: 'KEY_NOT_FOUND' });
  });

  test('says how to store a number instead of a string', async () => {
    await send('PUT', '/key/a/%C3%BC', '5');
    expect(await add()).toMatchObject({ code: 'NOT_AN_INTEGER', detail: expect.stringContaining('--json') });
  });

  test('breaks even a schema that allows everything', async () => {
    await send('PUT', '/schema?prefix=a/', {});
    expect(await add()).toMatchObject({
      code: 'SCHEMA_VIOLATION',
      violation: { key: 'a/ü', rule: 'increment', scope: { prefix: 'a/' } },
    });
    expect(await stored()).toMatchObject({ code: 'KEY_NOT_FOUND' });
  });

  test('needs permission for its key and its lease', async () => {
    const reader = await node.createToken({ access: 'read', prefix: '' });
    const writer = await node.createToken({ access: 'write', prefix: 'a/' });
    const { lease } = await send('POST', '/lease', { ttl: '1h' });
    expect([await add({}, reader), await add({ lease }, writer), await add({}, writer)]).toMatchObject([
      { code: 'FORBIDDEN' },
      { code: 'FORBIDDEN' },
      { value: 1 },
    ]);
  });

  test('counts only while its lock is held', async () => {
    const { fence } = await send('POST', '/lock/l', { ttl: '1h' });
    expect([await add({ lock: 'l', fence: fence + 1 }), await add({ lock: 'l', fence })]).toMatchObject([
      { code: 'LOCK_LOST' },
      { value: 1 },
    ]);
  });
});

test.each([
  ['?by=+5', undefined, { value: 5 }],
  ['?by=%2B05', undefined, { value: 5 }],
  ['', {}, { value: 1 }],
  ['', null, { value: 1 }],
  ['', 5, { code: 'INVALID_PARAMETER' }],
  ['', { by: 5 }, { code: 'INVALID_PARAMETER' }],
])('the query %j with the body %j gives %j', async (query, body, expected) => {
  expect(await send('POST', `/increment/n${query}`, body)).toMatchObject(expected);
});

test('a condition is refused instead of ignored', async () => {
  const response = await node.send('POST', '/increment/n', { ...bearer(node.root), 'if-match': '"7"' });
  expect(response.json()).toMatchObject({ code: 'INVALID_PARAMETER' });
});

test('an idempotency key belongs to one key and one amount', async () => {
  const headers = { ...bearer(node.root), 'idempotency-key': 'once' };
  const results = [];
  for (const target of ['n?by=2', '%6E?by=2', 'n?by=3', 'm?by=2']) {
    results.push((await node.send('POST', `/increment/${target}`, headers)).json());
  }
  const reused = { code: 'IDEMPOTENCY_KEY_REUSED' };
  expect(results).toMatchObject([{ value: 2 }, { value: 2 }, reused, reused]);
});

test('the writes of a batch fail alone', async () => {
  await send('PUT', '/schema?key=checked', {});
  const operations = ['n', 'n', 'checked', 'n'].map((key) => ({ op: 'increment', key, max: 2 }));
  expect((await send('POST', '/batch', { operations })).results).toMatchObject([
    { status: 200, value: 1 },
    { status: 200, value: 2 },
    { status: 422 },
    { status: 409, value: 2 },
  ]);
});
