import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { Configuration } from '../../../../src/raft/index.js';
import { transactionExamples } from '../../../../src/http/routes/kv/txn-examples.js';
import { startHttp } from '../../../support/http/http-harness.js';
import type { HttpHarness } from '../../../support/http/http-harness.js';
import { kept } from '../../../support/kept.js';

interface Result {
  readonly succeeded: boolean;
  readonly revision: number;
  readonly results: readonly unknown[] | null;
}

let http: HttpHarness;

beforeAll(async () => {
  http = await startHttp();
});

afterAll(() => http.close());

async function send(payload: string | object, headers: Record<string, string> = {}, query = '') {
  const text = typeof payload === 'string' ? payload : JSON.stringify(payload);
  return http.app.inject({ method: 'POST', url: `/txn${query}`, payload: text, headers });
}

async function run(payload: string | object): Promise<Result> {
  const answer = await send(payload);
  expect([answer.statusCode, answer.body]).toEqual([200, expect.anything()]);
  return answer.json<Result>();
}

async function write(entries: object): Promise<number> {
  const answer = await http.app.inject({ method: 'POST', url: '/key', payload: JSON.stringify(entries) });
  return answer.json<{ revision: number }>().revision;
}

const valueOf = (key: string): string | undefined => kept(http.store.read().keyspace.get(key))?.value;
const put = (key: string, value: unknown = 1): object => ({ op: 'put', key, value });
const many = <Item>(count: number, make: (index: number) => Item): Item[] =>
  Array.from({ length: count }, (_, index) => make(index));

describe('a transaction', () => {
  test('runs `then` if all conditions hold, and answers each operation', async () => {
    const before = await write({ 'stock/7': 12, 'reserved/9': true, 'price/7': 2.5 });
    const answer = await send({
      if: [
        { key: 'stock/7', modRevision: before },
        { key: 'paused', exists: false },
        { key: 'seen', version: 3, is: '<' },
      ],
      then: [
        put('stock/7', 11),
        { op: 'delete', key: 'reserved/9' },
        { op: 'get', key: 'price/7' },
        { op: 'get', key: 'none' },
      ],
      else: [{ op: 'get', key: 'stock/7' }],
    });
    const item = { key: 'price/7', value: 2.5, createRevision: before, modRevision: before, version: 1 };
    expect([answer.statusCode, answer.headers['x-content-type-options']]).toEqual([200, 'nosniff']);
    expect(answer.json()).toEqual({
      succeeded: true,
      revision: before + 1,
      results: [{ revision: before + 1 }, { deleted: 1 }, { item }, { item: null }],
    });
  });

  test('runs `else` otherwise, which is no error', async () => {
    await write({ busy: 'yes' });
    const before = http.store.revision();
    const result = await run({
      if: [{ key: 'busy', exists: false }],
      then: [put('busy')],
      else: [{ op: 'get', key: 'busy' }],
    });
    expect(result).toMatchObject({ succeeded: false, revision: before, results: [{ item: { value: 'yes' } }] });
  });

  test('may have conditions alone, or operations alone', async () => {
    expect(await run({ if: [{ key: 'none', exists: true }] })).toMatchObject({ succeeded: false, results: [] });
    expect(await run({ then: [put('alone')] })).toMatchObject({ succeeded: true });
    expect(await run({ if: [{ key: 'none', exists: true }], else: [put('other')] })).toMatchObject({
      succeeded: false,
    });
    expect([valueOf('alone'), valueOf('other')]).toEqual(['1', '1']);
  });

  test('keeps every digit of a value, in what it writes and in what it compares', async () => {
    const value = '[12345678901234567890, 1.50, 1e400, "\\u0041"]';
    await run(`{"then":[{"op":"put","key":"exact","value": ${value} }]}`);
    expect(valueOf('exact')).toBe(value);
    const isSame = async (other: string) => (await run(`{"if":[{"key":"exact","value":${other}}]}`)).succeeded;
    expect(await isSame('[12345678901234567890,1.50,1e400,"A"]')).toBe(true);
    expect(await isSame('[12345678901234567891,1.50,1e400,"A"]')).toBe(false);
    expect(await isSame('[12345678901234567890,1.5,1e400,"A"]')).toBe(false);
    expect((await send('{"then":[{"op":"get","key":"exact"}]}')).body).toContain(`"value":${value},`);
  });

  test('has inner ones, whose conditions are decided before the first write', async () => {
    const inner = { op: 'txn', if: [{ key: 'inner', exists: true }], then: [put('seen/a')], else: [put('seen/b')] };
    const { results, revision } = await run({ then: [put('inner'), inner, { op: 'list', prefix: 'seen/' }] });
    const [, ofInner, list] = results ?? [];
    expect(ofInner).toEqual({ succeeded: false, results: [{ revision }] });
    expect(list).toMatchObject({ items: [{ key: 'seen/b' }], next: null });
  });

  test('lists by prefix, after a key, up to a limit, with or without values', async () => {
    await write({ 'l/a': 1, 'l/b': 2, 'l/c': 3, 'l/d': 4 });
    const { results } = await run({
      then: [
        { op: 'list', prefix: 'l/', after: 'l/a', limit: 2, keysOnly: true },
        { op: 'deletePrefix', prefix: 'l/' },
        { op: 'list', prefix: 'l/' },
      ],
    });
    expect(results).toEqual([
      { items: [expect.not.objectContaining({ value: 2 }), expect.objectContaining({ key: 'l/c' })], next: 'l/c' },
      { deleted: 4 },
      { items: [], next: null },
    ]);
  });
});

describe('a condition', () => {
  beforeAll(() => write({ there: 'x' }).then(() => write({ there: 'y' })));

  test.each<[object, boolean]>([
    [{ key: 'there', exists: true }, true],
    [{ key: 'there', exists: false }, false],
    [{ key: 'there', exists: true, is: '!=' }, false],
    [{ key: 'there', exists: false, is: '!=' }, true],
    [{ key: 'none', exists: true }, false],
    [{ key: 'none', exists: false, is: '=' }, true],
    [{ key: 'none', exists: true, is: '!=' }, true],
    [{ key: 'there', value: 'y' }, true],
    [{ key: 'there', value: 'x' }, false],
    [{ key: 'there', value: 'x', is: '!=' }, true],
    [{ key: 'none', value: 'x', is: '!=' }, false],
    [{ key: 'there', version: 2 }, true],
    [{ key: 'there', version: 2, is: '<' }, false],
    [{ key: 'there', version: 3, is: '<' }, true],
    [{ key: 'there', version: 1, is: '>' }, true],
    [{ key: 'there', createRevision: 0, is: '>' }, true],
    [{ key: 'there', modRevision: Number.MAX_SAFE_INTEGER, is: '<' }, true],
    [{ key: 'none', version: 0 }, true],
  ])('%j: %j', async (condition, holds) => {
    expect((await run({ if: [condition] })).succeeded).toBe(holds);
  });
});

describe('what is wrong is refused with its place, and nothing is written', () => {
  const nested = (depth: number): object => (depth === 0 ? put('deep') : { op: 'txn', then: [nested(depth - 1)] });
  const inThen = (operation: object): object => ({ then: [operation] });
  const inIf = (condition: object): object => ({ if: [condition] });

  test.each<[string, string | object, string, RegExp]>([
    ['nothing in it', {}, 'EMPTY_WRITE', /operations in `then`/],
    ['empty lists', { if: [], then: [], else: [] }, 'EMPTY_WRITE', /operations in `then`/],
    ['no body', '', 'INVALID_JSON', /no body/],
    ['half a body', '{"then": [', 'INVALID_JSON', /line 1, character 11/],
    ['a list', [put('a')], 'INVALID_JSON', /^The body: .*object/],
    ['a member twice', '{"then": [], "then": []}', 'INVALID_JSON', /^then: .*twice/],
    [
      'a member of an operation twice',
      '{"then": [{"op": "get", "key": "a", "key": "b"}]}',
      'INVALID_JSON',
      /^then\[0\]\.key: .*twice/,
    ],
    ['an unknown member', { do: [] }, 'INVALID_PARAMETER', /^do: .*if, then, else/],
    ['an unknown member of a put', inThen({ ...put('a'), ttl: '30' }), 'INVALID_PARAMETER', /^then\[0\]\.ttl: .*unit/],
    ['a lease', inIf({ key: 'a', lease: 'x' }), 'INVALID_PARAMETER', /^if\[0\]\.lease: /],
    ['a lock without its fence', inIf({ lock: 'a' }), 'INVALID_PARAMETER', /^if\[0\]\.fence: /],
    [
      'a member of another operation',
      inThen({ op: 'get', key: 'a', value: 1 }),
      'INVALID_PARAMETER',
      /^then\[0\]\.value/,
    ],
    ['no list', { then: put('a') }, 'INVALID_PARAMETER', /^then: .*array/],
    ['an operation that is no object', { then: [put('a'), 'get a'] }, 'INVALID_JSON', /^then\[1\]: .*object/],
    ['no op', inThen({ key: 'a' }), 'INVALID_PARAMETER', /^then\[0\]\.op: .*missing/],
    ['an unknown op', inThen({ op: 'PUT', key: 'a' }), 'INVALID_PARAMETER', /^then\[0\]\.op: .*"put"/],
    ['a put without a value', inThen({ op: 'put', key: 'a' }), 'INVALID_PARAMETER', /^then\[0\]\.value: .*missing/],
    ['a get without a key', { else: [{ op: 'get' }] }, 'INVALID_PARAMETER', /^else\[0\]\.key: .*missing/],
    ['a key that is a number', inThen({ op: 'get', key: 7 }), 'INVALID_PARAMETER', /^then\[0\]\.key: .*quotes/],
    ['an empty key', { then: [put('a'), put('b'), put('')] }, 'INVALID_KEY', /^then\[2\]\.key: .*not be empty/],
    ['a long key', inIf({ key: 'k'.repeat(1025), exists: true }), 'INVALID_KEY', /^if\[0\]\.key: .*1024/],
    ['nothing to delete', inThen({ op: 'deletePrefix', prefix: '' }), 'INVALID_PARAMETER', /^then\[0\]\.prefix: /],
    ['a list without a prefix', inThen({ op: 'list' }), 'INVALID_PARAMETER', /^then\[0\]\.prefix: .*missing/],
    ['a limit of 0', inThen({ op: 'list', prefix: '', limit: 0 }), 'INVALID_PARAMETER', /^then\[0\]\.limit: .*10000/],
    ['a limit of 10,001', inThen({ op: 'list', prefix: '', limit: 10_001 }), 'INVALID_PARAMETER', /\.limit: .*10000/],
    [
      'a flag in quotes',
      inThen({ op: 'list', prefix: '', keysOnly: 'true' }),
      'INVALID_PARAMETER',
      /\.keysOnly: .*true/,
    ],
    ['a flag that is a long text', inIf({ key: 'a', exists: 'é'.repeat(40) }), 'INVALID_PARAMETER', /\.exists: .*true/],
    ['a condition on nothing', inIf({ key: 'a' }), 'INVALID_PARAMETER', /^if\[0\]: .*exists, value/],
    ['a condition on two things', inIf({ key: 'a', value: 1, version: 1 }), 'INVALID_PARAMETER', /^if\[0\]: .*one/],
    ['a condition without a key', inIf({ exists: true }), 'INVALID_PARAMETER', /^if\[0\]\.key: .*missing/],
    ['an unknown comparison', inIf({ key: 'a', version: 1, is: '>=' }), 'INVALID_PARAMETER', /^if\[0\]\.is: .*"!="/],
    ['a value compared by size', inIf({ key: 'a', value: 1, is: '<' }), 'INVALID_PARAMETER', /^if\[0\]\.is: .*"="/],
    ['existence compared by size', inIf({ key: 'a', exists: true, is: '>' }), 'INVALID_PARAMETER', /^if\[0\]\.is: /],
    ...['-1', '1.0', '1e3', '"1"', 'null', '9007199254740992', '1'.repeat(100)].map(
      (number): [string, string, string, RegExp] => [
        `the revision ${number}`,
        `{"if": [{"key": "a", "modRevision": ${number}}]}`,
        'INVALID_PARAMETER',
        /^if\[0\]\.modRevision: .*an integer/,
      ],
    ),
    ['129 operations', { then: many(129, (at) => put(`k${at}`)) }, 'INVALID_PARAMETER', /^then\[128\]: .*128/],
    [
      '129 operations with inner ones',
      { then: [{ op: 'txn', then: many(64, (at) => put(`k${at}`)), else: many(64, (at) => put(`k${at}`)) }] },
      'INVALID_PARAMETER',
      /^then\[0\]\.else\[63\]: .*128/,
    ],
    ['1,025 conditions', { if: many(1025, () => ({ key: 'a', exists: true })) }, 'INVALID_PARAMETER', /^if\[1024\]: /],
    ['9 transactions in each other', inThen(nested(8)), 'INVALID_PARAMETER', /^then\[0\](\.then\[0\]){7}: .*8 deep/],
    [
      'a value nested 129 deep',
      `{"then": [{"op": "put", "key": "a", "value": ${'['.repeat(129)}${']'.repeat(129)}}]}`,
      'INVALID_JSON',
      /^then\[0\]\.value: .*128 levels/,
    ],
    [
      'a value nested 100,000 deep',
      `{"then": [{"value": ${'['.repeat(100_000)}`,
      'INVALID_JSON',
      /^then\[0\]\.value: .*Flatten/,
    ],
    ['a key written twice', { then: [put('a'), put('twice'), put('twice')] }, 'INVALID_PARAMETER', /^Key 'twice'/],
    [
      'a key written under a deleted prefix',
      {
        then: [
          { op: 'deletePrefix', prefix: 'app/' },
          { op: 'txn', else: [{ op: 'delete', key: 'app/a' }] },
        ],
      },
      'INVALID_PARAMETER',
      /^Key 'app\/a'/,
    ],
  ])('%s', async (_what, payload, code, detail) => {
    const before = http.store.revision();
    const answer = await send(payload);
    expect(answer.json()).toMatchObject({ status: 400, code, detail: expect.stringMatching(detail) });
    expect(http.store.revision()).toBe(before);
  });

  test('a value above the limit: 413', async () => {
    const answer = await send(inThen(put('a', 'v'.repeat(1024 * 1024 - 1))));
    const detail = expect.stringMatching(/^then\[0\]\.value: .*1048576 bytes/);
    expect(answer.json()).toMatchObject({ status: 413, code: 'VALUE_TOO_LARGE', detail });
  });

  test.each(['if-match', 'if-none-match'])('the header %s, which has a place in the body', async (name) => {
    const answer = await send(inThen(put('a')), { [name]: '*' });
    const detail = expect.stringContaining('`if`');
    expect(answer.json()).toMatchObject({ status: 400, code: 'INVALID_PARAMETER', detail });
  });
});

test('what the limits allow is taken', async () => {
  const nested = (depth: number): object => (depth === 0 ? put('deepest') : { op: 'txn', then: [nested(depth - 1)] });
  await run({ then: [nested(7)] });
  await run({ if: many(1024, () => ({ key: 'none', exists: false })), then: many(128, (at) => put(`many/${at}`)) });
  await run(`{"then": [{"op": "put", "key": "deep", "value": ${'['.repeat(128)}${']'.repeat(128)}}]}`);
  await run({ if: [{ key: 'none', exists: true }], then: [put('shared')], else: [put('shared', 2)] });
  expect([valueOf('deepest'), valueOf('many/127'), valueOf('shared')]).toEqual(['1', '1', '2']);
});

test('reads of more than 1 MiB are refused, and nothing is written', async () => {
  await write({ 'large/a': 'x'.repeat(600_000) });
  await write({ 'large/b': 'x'.repeat(600_000) });
  const before = http.store.revision();
  const answer = await send({ then: [put('unwritten'), { op: 'list', prefix: 'large/' }] });
  expect(answer.json()).toMatchObject({
    status: 413,
    code: 'RESULT_TOO_LARGE',
    detail: expect.stringContaining('keysOnly'),
  });
  expect([http.store.revision(), valueOf('unwritten')]).toEqual([before, undefined]);
  await run({ then: [{ op: 'list', prefix: 'large/', keysOnly: true }] });
});

describe('with an Idempotency-Key', () => {
  const counting = { then: [put('counted'), { op: 'get', key: 'counted' }] };

  test('a repetition gets the first answer and writes nothing', async () => {
    const first = await send(counting, { 'idempotency-key': 'once' });
    const again = await send(counting, { 'idempotency-key': 'once' }, '?timeout=3s');
    expect([again.statusCode, again.body]).toEqual([200, first.body]);
    expect(http.store.read().keyspace.get('counted')?.version).toBe(1);
  });

  test('a repetition has no results if they were long', async () => {
    await write({ long: 'x'.repeat(1024) });
    const reading = { then: [{ op: 'get', key: 'long' }, put('after-long')] };
    const first = (await send(reading, { 'idempotency-key': 'long' })).json<Result>();
    const again = (await send(reading, { 'idempotency-key': 'long' })).json<Result>();
    expect(first.results).toHaveLength(2);
    expect(again).toEqual({ ...first, results: null });
  });

  test('another request is refused', async () => {
    await send(counting, { 'idempotency-key': 'taken' });
    const answer = await send({ then: [put('counted', 2)] }, { 'idempotency-key': 'taken' });
    expect(answer.json()).toMatchObject({ status: 422, code: 'IDEMPOTENCY_KEY_REUSED' });
  });
});

test('waits as long as the request says', async () => {
  const clock = jest.spyOn(performance, 'now').mockReturnValue(Math.ceil(performance.now()));
  await send({ then: [put('timed')] }, {}, '?timeout=4321');
  clock.mockRestore();
  expect(http.raft.lastTimeoutMs).toBe(4321);
});

test('sends clients to the leader if they ask for it', async () => {
  const following = await startHttp();
  const { raft } = following;
  const leader = { ...raft.self, id: 'node02', httpAddr: 'two.test:8092' };
  raft.configuration = new Configuration([raft.self, leader]);
  raft.leaderId = leader.id;
  const payload = '{"then": [{"op": "delete", "key": "a"}]}';
  const answer = await following.app.inject({ method: 'POST', url: '/txn?redirect=true', payload });
  expect([answer.statusCode, answer.headers.location]).toEqual([307, 'http://two.test:8092/txn?redirect=true']);
  await following.close();
});

test('the examples of the explorer run on an empty store, one after the other', async () => {
  const empty = await startHttp();
  for (const [name, { value }] of Object.entries(transactionExamples)) {
    const answer = await empty.app.inject({ method: 'POST', url: '/txn', payload: JSON.stringify(value) });
    expect([name, answer.json()]).toEqual([name, expect.objectContaining({ succeeded: true })]);
  }
  await empty.close();
});
