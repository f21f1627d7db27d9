import type { IncomingHttpHeaders } from 'node:http';
import { expect, it } from '@jest/globals';
import { isCrossOrigin } from './csrf.js';

const origin = 'http://app.test:8080';

function isForeign(headers: IncomingHttpHeaders, url = '/key'): boolean {
  return isCrossOrigin({ method: 'POST', url, headers: { host: 'db.test:8091', ...headers } });
}

it.each<IncomingHttpHeaders>([
  { origin },
  { origin: 'null' },
  { origin: '' },
  { origin: 'http://db.test' },
  { origin: 'http://db.test:8092' },
  { origin: 'http://sub.db.test:8091' },
  { origin, host: undefined },
  { origin, 'sec-fetch-site': 'same-site', 'content-type': 'application/json' },
  { origin, 'x-forwarded-host': 'app.test' },
  { origin, forwarded: 'host=proxy.test' },
  { origin, 'content-type': 'text/ping' },
  { origin, 'content-type': 'text/plain; application/json' },
  { origin, 'content-type': 'application/json;a=b, text/plain' },
  { origin, authorization: 'Basic YTpi' },
])('a POST with %j is foreign', (headers) => {
  expect(isForeign(headers)).toBe(true);
});

it.each<IncomingHttpHeaders>([
  {},
  { origin: 'http://db.test:8091' },
  { origin: 'https://db.test', host: 'DB.test:443' },
  { origin: 'http://[::1]:8091', host: '[::1]:8091' },
  { origin, 'sec-fetch-site': 'same-origin' },
  { origin, 'x-forwarded-host': 'app.test:8080, inner.test' },
  { origin, forwarded: 'for=127.0.0.2;Host="app.test:8080", host=inner.test' },
  { origin, 'content-type': 'Application/JSON; charset=utf-8' },
  { origin, 'idempotency-key': 'a' },
  { origin, authorization: 'Bearer a.b' },
])('a POST with %j is not foreign', (headers) => {
  expect(isForeign(headers)).toBe(false);
});

it('a lease renewal passes through any proxy, unless the browser marks it as foreign', () => {
  const url = '/lease/1f/keepalive';
  expect(isForeign({ origin, connection: 'close' }, url)).toBe(false);
  expect(isForeign({ origin, connection: 'keep-alive' }, url)).toBe(false);
  expect(isForeign({ origin, host: 'app.test', 'x-forwarded-host': 'app.test' }, url)).toBe(false);
  expect(isForeign({ origin, 'sec-fetch-site': 'same-site' }, url)).toBe(true);
  expect(isForeign({ origin: 'null' }, url)).toBe(true);
  expect(isForeign({ origin }, `/lock${url}`)).toBe(true);
});
