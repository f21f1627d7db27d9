import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { asking, passTime, startHttp } from '../../../support/http/http-harness.js';
import type { HttpHarness } from '../../../support/http/http-harness.js';

let http: HttpHarness;

beforeAll(async () => {
  http = await startHttp();
});

afterAll(() => http.close());

const ask = asking(() => http);
const pass = (ms: number): Promise<void> => passTime(http, ms);

async function grant(ttl: string, headers = {}): Promise<string> {
  const { status, body } = await ask('POST', '/lease', { ttl }, headers);
  expect(status).toBe(200);
  return String(body.lease);
}

test('keys go with their lease, which a keepalive renews', async () => {
  const lease = await grant('30s');
  expect(lease).toMatch(/^[0-9a-f]{14}$/);
  expect((await ask('PUT', `/key/service/a?lease=${lease}`, 'up')).status).toBe(200);
  expect((await ask('POST', `/key?lease=${lease.toUpperCase()}`, { 'service/b': 'up' })).status).toBe(200);
  await pass(20_000);
  expect(await ask('POST', `/lease/${lease}/keepalive`)).toEqual({ status: 200, body: { lease, ttlMs: 30_000 } });
  expect((await ask('GET', '/key/service/a?meta=true')).body).toMatchObject({ key: 'service/a', version: 1, lease });
  await pass(20_000);
  const shown = await ask('GET', `/lease/${lease}`);
  expect(shown.body).toEqual({ lease, ttlMs: 30_000, remainingMs: 10_000, keys: ['service/a', 'service/b'] });
  await pass(10_000);
  expect((await ask('GET', '/key/service/a')).status).toBe(404);
  const { body } = await ask('GET', '/key/service/a?history=true');
  expect(body.changes).toMatchObject([{ type: 'delete', reason: 'expired' }, { type: 'put' }]);
  for (const path of [`/lease/${lease}/keepalive`, `/key?lease=${lease}`]) {
    const body = path.startsWith('/key') ? { a: 1 } : undefined;
    expect(await ask('POST', path, body)).toMatchObject({ status: 404, body: { code: 'LEASE_NOT_FOUND' } });
  }
});

test('a lease can be ended, and all leases be listed', async () => {
  const [one, two] = [await grant('1m'), await grant('5m')];
  await ask('PUT', `/key/a?lease=${one}`, 1);
  const listed = (await ask('GET', '/lease')).body as { leases: { lease: string }[]; next: null };
  expect(listed.leases.map(({ lease }) => lease).sort()).toEqual([one, two].sort());
  const revision = http.store.revision() + 1;
  expect(await ask('DELETE', `/lease/${one}`)).toEqual({ status: 200, body: { revision, deleted: 1 } });
  expect(await ask('DELETE', `/lease/${one}`)).toMatchObject({ status: 404, body: { code: 'LEASE_NOT_FOUND' } });
  await ask('DELETE', `/lease/${two}`);
});

test('a key with a ttl goes by itself, unless a later write says otherwise', async () => {
  await ask('PUT', '/key/short?ttl=30s', 1);
  await ask('PUT', '/key/long?ttl=30s', 1);
  await ask('PUT', '/key/long', 2);
  await pass(10_000);
  expect((await ask('GET', '/key/short?meta=true')).body).toMatchObject({ remainingMs: 20_000 });
  expect((await ask('GET', '/key/long?meta=true')).body).not.toHaveProperty('remainingMs');
  const { items } = (await ask('GET', '/key?keysOnly=true')).body as { readonly items: readonly object[] };
  expect(items).toMatchObject([{ key: 'long' }, { key: 'short', remainingMs: 20_000 }]);
  expect(items[0]).not.toHaveProperty('remainingMs');
  await pass(20_000);
  expect((await ask('GET', '/key/short')).status).toBe(404);
  expect((await ask('GET', '/key/long')).status).toBe(200);
});

test('a repeated request gets the same lease for as long as it lasts', async () => {
  const headers = { 'idempotency-key': 'one-lease' };
  const lease = await grant('2s', headers);
  expect(await grant('2s', headers)).toBe(lease);
  await pass(2000);
  expect(await ask('POST', '/lease', { ttl: '2s' }, headers)).toMatchObject({ body: { code: 'LEASE_NOT_FOUND' } });
});

test.each(['30', '', '999ms', '366d', '1.5s', '-3s', '30 s'])(
  'a ttl of "%s" is refused with the right form',
  async (ttl) => {
    for (const [method, url, body] of [
      ['POST', '/lease', { ttl }],
      ['PUT', `/key/a?ttl=${encodeURIComponent(ttl)}`, 1],
    ] as const) {
      const answer = await ask(method, url, body);
      expect(answer).toMatchObject({ status: 400, body: { detail: expect.stringContaining('30s') } });
    }
  },
);
