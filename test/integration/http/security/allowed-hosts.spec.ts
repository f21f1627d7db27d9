import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { startHttp } from '../../../support/http/http-harness.js';
import type { HttpHarness } from '../../../support/http/http-harness.js';

const browser = { 'user-agent': 'Mozilla/5.0 (X11; Linux x86_64)', 'accept-language': 'en' };
const withoutAgent = { 'accept-language': 'de' };

describe.each([
  ['that listens on its own machine alone', 'localhost:8091'],
  ['that others reach', 'db-1.data.example.com:8091'],
])('a node %s', (_what, haddr) => {
  let http: HttpHarness;

  beforeAll(async () => {
    http = await startHttp({ haddr, httpHosts: ['console.example.org', '*.apps.example.org'] });
  });

  afterAll(() => http.close());

  async function ask(host: string, headers: Readonly<Record<string, string>> = {}) {
    const answer = await http.app.inject({ method: 'GET', url: '/key', headers: { host, ...headers } });
    return answer.statusCode;
  }

  it.each([
    ...['localhost:8091', '127.0.0.1', '[::1]:8091', '10.1.2.3:8091', 'node1:8091', 'raftdb.data.svc.cluster.local'],
    ...['printer.lan', 'CONSOLE.example.org', 'a.apps.example.org.', 'a.b.apps.example.org', haddr],
  ])('answers to %s', async (host) => {
    expect([await ask(host, browser), await ask(host)]).toEqual([200, 200]);
  });

  it('refuses a page that has pointed its own name here, and no byte is read for it', async () => {
    for (const headers of [browser, withoutAgent]) {
      for (const host of [
        'attacker.example',
        'attacker.example:8091',
        'localhost.attacker.example',
        'apps.example.org',
        'a.webapps.example.org',
      ]) {
        expect(await ask(host, headers)).toBe(421);
      }
    }
    const write = {
      method: 'PUT',
      url: '/key/a',
      payload: '1',
      headers: { host: 'attacker.example', ...browser },
    } as const;
    expect((await http.app.inject(write)).json()).toMatchObject({ code: 'MISDIRECTED' });
    expect(http.store.peek().keyspace.keyCount).toBe(0);
  });

  it('lets programs ask by any name if other machines reach it', async () => {
    expect(await ask('db.shop.example', { 'accept-language': '*' })).toBe(haddr.startsWith('localhost') ? 421 : 200);
  });
});

it('a neighbour of a member is expected', async () => {
  const http = await startHttp({ haddr: 'db-1.data.example.com:8091' });
  const statusOf = async (host: string): Promise<number> =>
    (await http.app.inject({ url: '/key', headers: { host, ...browser } })).statusCode;
  expect([await statusOf('db.data.example.com'), await statusOf('example.com')]).toEqual([200, 421]);
  await http.close();
});
