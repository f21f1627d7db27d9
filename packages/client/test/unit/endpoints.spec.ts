import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { FetchTransport, RaftdbClient } from '../../src/index.js';
import type { ClientOptions } from '../../src/index.js';
import { outcomeAfter, useVirtualTime } from '../support/scripted-client.js';

/** Where a read goes if the first node redirects it to plain HTTP. Nothing is sent. */
async function originsOf(options: ClientOptions): Promise<string[]> {
  const origins: string[] = [];
  const transport = new FetchTransport((url) => {
    origins.push(new URL(url).origin);
    return Promise.resolve(origins.length === 1 ? Response.redirect('http://127.0.0.9', 307) : Response.json({ a: 1 }));
  });
  expect(await outcomeAfter(1000, new RaftdbClient({ ...options, transport }).get('a'))).toBe(1);
  return [...new Set(origins)].sort();
}

beforeEach(useVirtualTime);

afterEach(() => {
  jest.useRealTimers();
});

it.each<[ClientOptions, string[]]>([
  [{ endpoints: '127.0.0.1', tls: { ca: 'pem' } }, ['https://127.0.0.1:8091']],
  [{ endpoints: '127.0.0.1:443', tls: { cert: 'pem' } }, ['https://127.0.0.1']],
  [{ endpoints: '127.0.0.1:80', tls: { key: 'pem' } }, ['https://127.0.0.1:80']],
  [{ endpoints: '127.0.0.1, HTTPS://127.0.0.2' }, ['https://127.0.0.1:8091', 'https://127.0.0.2']],
  [{ endpoints: 'http://127.0.0.1', tls: { ca: 'pem' } }, ['http://127.0.0.1']],
  [{ endpoints: '127.0.0.1', tls: {} }, ['http://127.0.0.1:8091']],
  [{ endpoints: '127.0.0.1' }, ['http://127.0.0.1:8091']],
  [{ endpoints: 'db.test' }, ['http://db.test:8091']],
  [{ endpoints: 'db.test', token: 'a.b' }, ['https://db.test:8091']],
  [{ endpoints: '10.0.0.1:80', token: () => 'a.b' }, ['https://10.0.0.1:80']],
  [{ endpoints: 'localhost.db.test', token: 'a.b' }, ['https://localhost.db.test:8091']],
  [{ endpoints: 'http://db.test', token: 'a.b' }, ['http://db.test']],
  [{ endpoints: 'LocalHost', token: 'a.b' }, ['http://localhost:8091']],
  [{ endpoints: '127.0.0.2', token: 'a.b' }, ['http://127.0.0.2:8091']],
  [{ endpoints: '[::1]:8091', token: 'a.b' }, ['http://[::1]:8091']],
])('with %j sends requests only to %j', async (options, origins) => {
  expect(await originsOf(options)).toEqual(origins);
});
