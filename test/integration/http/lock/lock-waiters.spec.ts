import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { encodeText } from '../../../../src/shared/lib/bytes.js';
import type { LockPage, LockWithQueue } from '../../../../src/shared/protocol/answers.js';
import { bearer, TokenNode } from '../../../support/http/token-node.js';

let node: TokenNode;
let lease = 0;

beforeAll(async () => {
  node = await TokenNode.start({ clientOverrides: ['slow:requests=1'] });
  await node.require(true);
});

afterAll(() => node.http.close());

/** The first value holds the lock, and the others wait at another node. */
async function contend(name: string, values: readonly string[]): Promise<void> {
  for (const text of values) {
    lease += 1;
    const value = encodeText(text);
    await node.apply({ kind: 'lock', step: 'acquire', name, lease, ttlMs: 3_600_000, value, waits: true, asker: 0 });
  }
}

const get = (url: string, token = node.root) => node.send('GET', url, bearer(token));

test('waiters=true adds the status of the lock and its waiters, with their values as written', async () => {
  await contend('exact', ['"a"', '12345678901234567890', '{"b": 2.50}']);
  const response = await get('/lock/exact?waiters=true');
  const [listed] = (await get('/lock?prefix=exact/')).json<LockPage>().locks;
  expect(response.json()).toEqual({ ...listed, waiters: 2, queue: expect.anything() });
  expect(response.body).toContain(
    '"queue":[{"token":"root","value":12345678901234567890},{"token":"root","value":{"b": 2.50}}]}',
  );
  expect((await get('/lock/exact?waiters=false')).json()).toEqual({ name: 'exact', fence: listed?.fence, value: 'a' });
});

test('names only the first 100 waiters, and counts all', async () => {
  const values = Array.from({ length: 103 }, (_, index) => String(index).padEnd(4094, 'x'));
  await contend(
    'long',
    values.map((value) => `"${value}"`),
  );
  const { waiters, queue } = (await get('/lock/long?waiters=true')).json<LockWithQueue>();
  expect([waiters, queue.map(({ value }) => value)]).toEqual([102, values.slice(1, 101)]);
});

test('shows waiters to exactly those who may read the holder', async () => {
  await contend('team/a', ['1', '2']);
  for (const [prefix, status] of Object.entries({ 'team/a/': 200, 'team/b/': 403, 'team/a/0': 403 })) {
    const token = await node.createToken({ access: 'read', prefix });
    const responses = [await get('/lock/team/a', token), await get('/lock/team/a?waiters=true', token)];
    expect(responses.map(({ statusCode }) => statusCode)).toEqual([status, status]);
  }
});

test('counts towards the rate of a client, unlike the read of the holder', async () => {
  await contend('limited', ['1']);
  const created = await node.send('POST', '/token', bearer(node.root), { name: 'slow', rules: [{ access: 'admin' }] });
  const { token } = created.json<{ token: string }>();
  const statuses = async (url: string): Promise<number[]> =>
    (await Promise.all(Array.from({ length: 20 }, () => get(url, token)))).map(({ statusCode }) => statusCode);
  expect(new Set(await statuses('/lock/limited?waiters=true'))).toEqual(new Set([200, 429]));
  expect(new Set(await statuses('/lock/limited'))).toEqual(new Set([200]));
});

test.each([
  ['true', 'NOT_LOCKED'],
  ['100', 'INVALID_PARAMETER'],
])('waiters=%s for a free lock gets %s', async (flag, code) => {
  expect((await get(`/lock/free?waiters=${flag}`)).json()).toMatchObject({ code });
});
