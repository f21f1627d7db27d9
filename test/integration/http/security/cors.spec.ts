import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { startHttp } from '../../../support/http/http-harness.js';
import type { HttpHarness } from '../../../support/http/http-harness.js';
import { bearer, TokenNode } from '../../../support/http/token-node.js';

const app = 'https://app.test';
const evil = 'https://evil.test';

let http: HttpHarness;
let open: HttpHarness;
let closed: HttpHarness;

beforeAll(async () => {
  http = await startHttp({ corsOrigins: ['http://localhost:3000', app] });
  open = await startHttp({ corsOrigins: ['*'] });
  closed = await startHttp();
  await http.app.inject({ method: 'PUT', url: '/key/a', payload: '1' });
});

afterAll(async () => {
  await Promise.all([http.close(), open.close(), closed.close()]);
});

type Answer = Awaited<ReturnType<HttpHarness['app']['inject']>>;

/** The headers by which browsers decide. */
function permissionsOf({ headers }: Answer): Readonly<Record<string, unknown>> {
  return Object.fromEntries(Object.entries(headers).filter(([name]) => /^access-control|^vary$/.test(name)));
}

const readable = {
  'access-control-allow-origin': app,
  'access-control-expose-headers': '*',
  vary: 'Origin',
};

describe('a page of a named site', () => {
  test.each<[what: string, url: string, status: number, headers?: Readonly<Record<string, string>>]>([
    ['a key', '/key/a', 200],
    ['a missing key', '/key/b', 404],
    ['a wrong parameter', '/key/a?levl=stale', 400],
    ['an unknown path', '/nothing', 404],
    ['a path that is no UTF-8', '/key/%ff', 400],
    ['a header that is refused before the route', '/key/a', 417, { expect: 'tea' }],
    ['the cluster', '/cluster', 200],
    ['a backup, which is a stream', '/backup', 200],
    ['the explorer, which the framework sends', '/docs/openapi.json', 200],
  ])('reads %s', async (_what, url, status, headers = {}) => {
    const answer = await http.app.inject({ url, headers: { origin: app, ...headers } });
    expect(answer.statusCode).toBe(status);
    expect(permissionsOf(answer)).toEqual(readable);
  });

  test('reads headers alone, and that nothing has changed', async () => {
    const head = await http.app.inject({ method: 'HEAD', url: '/key/a', headers: { origin: app } });
    expect(permissionsOf(head)).toEqual(readable);
    const headers = { origin: app, 'if-none-match': String(head.headers.etag) };
    const unchanged = await http.app.inject({ url: '/key/a', headers });
    expect(unchanged.statusCode).toBe(304);
    expect(permissionsOf(unchanged)).toEqual(readable);
  });

  test('may send the headers of a read', async () => {
    const answer = await preflight(http, { origin: app, method: 'GET', url: '/watch' });
    expect(answer.statusCode).toBe(200);
    expect(answer.body).toBe('');
    expect(permissionsOf(answer)).toMatchObject({
      ...readable,
      'access-control-allow-methods': 'GET, HEAD',
      'access-control-allow-headers': expect.stringMatching(/If-None-Match.*Last-Event-ID/),
    });
  });

  test.each(['PUT', 'DELETE', 'POST', 'PATCH'])('gets no permission for %s', async (method) => {
    const answer = await preflight(http, { origin: app, method });
    expect(answer.statusCode).toBe(405);
    expect(permissionsOf(answer)).toEqual({});
  });

  test('cannot write over plain HTTP with the headers that a preflight allows for reads', async () => {
    const { headers: granted } = await preflight(http, { origin: app, method: 'GET' });
    const names = String(granted['access-control-allow-headers']).split(', ');
    const headers = { origin: app, ...Object.fromEntries(names.map((name) => [name, 'Bearer a.b'])) };
    const answer = await http.app.inject({ method: 'POST', url: '/key', payload: '{"a":2}', headers });
    expect(answer.json()).toMatchObject({ status: 403, code: 'CROSS_SITE' });
  });

  test.each(['cross-site', 'same-site'])('cannot write without a question, being %s', async (site) => {
    const headers = { origin: app, 'sec-fetch-site': site, 'content-type': 'text/plain' };
    for (const harness of [http, open]) {
      const before = harness.store.revision();
      const answer = await harness.app.inject({ method: 'POST', url: '/key', payload: '{"a":2}', headers });
      expect(answer.json()).toMatchObject({ status: 403, code: 'CROSS_SITE' });
      expect(permissionsOf(answer)).toEqual({});
      expect(harness.store.revision()).toBe(before);
    }
  });
});

describe('a page of another site', () => {
  test.each([evil, 'http://app.test', 'https://app.test:8443', 'https://app.test.evil.test', 'null', '*'])(
    '%s reads nothing',
    async (origin) => {
      expect(permissionsOf(await http.app.inject({ url: '/key/a', headers: { origin } }))).toEqual({ vary: 'Origin' });
      const answer = await preflight(http, { origin, method: 'GET' });
      expect(answer.statusCode).toBe(405);
      expect(permissionsOf(answer)).toEqual({});
    },
  );
});

test('a cache learns that the answer to a program is not one for a page', async () => {
  expect(permissionsOf(await http.app.inject('/key/a'))).toEqual({ vary: 'Origin' });
});

test('the explorer of the node itself writes', async () => {
  const headers = { origin: 'http://one.test:8091', 'sec-fetch-site': 'same-origin' };
  const answer = await open.app.inject({ method: 'PUT', url: '/key/own', payload: '1', headers });
  expect(answer.statusCode).toBe(200);
});

test('with * the pages of all sites read', async () => {
  const answer = await open.app.inject({ url: '/cluster', headers: { origin: 'null' } });
  expect(permissionsOf(answer)).toEqual({
    'access-control-allow-origin': '*',
    'access-control-expose-headers': '*',
  });
  expect((await preflight(open, { origin: evil, method: 'GET' })).statusCode).toBe(200);
});

test('without the setting no answer has any of this', async () => {
  for (const url of ['/key/a', '/cluster', '/nothing', '/key/%ff', '/docs/openapi.json']) {
    expect(permissionsOf(await closed.app.inject({ url, headers: { origin: app } }))).toEqual({});
  }
  const answer = await preflight(closed, { origin: app, method: 'GET' });
  expect(answer.statusCode).toBe(405);
  expect(permissionsOf(answer)).toEqual({});
});

function preflight(
  harness: HttpHarness,
  { origin, method, url = '/key/a' }: { readonly origin: string; readonly method: string; readonly url?: string },
): Promise<Answer> {
  return harness.app.inject({
    method: 'OPTIONS',
    url,
    headers: { origin, 'access-control-request-method': method, 'access-control-request-headers': 'last-event-id' },
  });
}

test('a page behind a proxy that rewrites Host logs in although every site may read', async () => {
  const node = await TokenNode.start({ corsOrigins: ['*'] });
  const headers = { ...bearer(node.root), origin: 'http://app.test' };
  const own = await node.send('POST', '/session', headers);
  const foreign = await node.send('POST', '/session', { ...headers, 'sec-fetch-site': 'cross-site' });
  const granted = await preflight(node.http, { origin: app, method: 'GET' });
  await node.http.close();
  expect([own.statusCode, foreign.statusCode]).toEqual([204, 403]);
  expect(granted.headers).not.toHaveProperty('access-control-allow-credentials');
});
