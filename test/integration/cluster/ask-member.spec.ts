import { MemberClient } from '../../../src/cluster/asking/member-client.js';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { RequestListener, Server } from 'node:http';
import { afterEach, describe, expect, test } from '@jest/globals';
import { askMember, textOf } from '../../../src/cluster/asking/ask-member.js';

/** Some of the ports that browsers, and `fetch` with them, refuse. */
const refusedPorts = [10_080, 6000, 5060, 5061, 6566, 6665, 6666, 6667, 6668, 6669, 6697];

const servers: Server[] = [];
const get = { method: 'GET', body: null, timeoutMs: 10_000, client: MemberClient.plain } as const;

/** @returns Null where something else has the port. */
async function listen(port: number, listener: RequestListener): Promise<URL | null> {
  const server = createServer(listener);
  try {
    server.listen(port, '127.0.0.1');
    await once(server, 'listening');
  } catch {
    return null;
  }
  servers.push(server);
  const address = server.address();
  return new URL(`http://127.0.0.1:${typeof address === 'object' ? (address?.port ?? 0) : 0}/cluster`);
}

async function member(listener: RequestListener): Promise<URL> {
  const url = await listen(0, listener);
  if (url === null) {
    throw new Error('a free port can be listened on');
  }
  return url;
}

async function onRefusedPort(): Promise<URL> {
  for (const port of refusedPorts) {
    const url = await listen(port, (_request, response) => response.end('here'));
    if (url !== null) {
      return url;
    }
  }
  throw new Error('none of the ports is free');
}

afterEach(async () => {
  for (const server of servers.splice(0)) {
    server.closeAllConnections();
    server.close();
    await once(server, 'close');
  }
});

describe('a member that is asked', () => {
  test('may have a port that browsers refuse', async () => {
    const url = await onRefusedPort();
    await expect(fetch(url)).rejects.toThrow();
    expect(await askMember(url, get)).toMatchObject({ status: 200, text: 'here' });
  });

  test('gets the body as JSON, and its redirect is not followed', async () => {
    const seen: unknown[] = [];
    const url = await member((request, response) => {
      request.on('data', (chunk) => {
        seen.push([request.method, request.headers['content-type'], String(chunk)]);
      });
      request.on('end', () => {
        response.writeHead(307, { location: '/elsewhere', 'content-type': 'text/plain' }).end('there');
      });
    });
    const answer = await askMember(url, { ...get, method: 'POST', body: '{"id":"é"}' });
    expect(answer).toEqual({ status: 307, location: '/elsewhere', contentType: 'text/plain', text: 'there' });
    expect(seen).toEqual([['POST', 'application/json', '{"id":"é"}']]);
  });

  test('gets the name that its address was resolved from as Host', async () => {
    const url = await member((request, response) => response.end(request.headers.host));
    expect(await askMember(url, { ...get, name: 'peers.data.svc' })).toMatchObject({
      text: `peers.data.svc:${url.port}`,
    });
    expect(await askMember(url, get)).toMatchObject({ text: url.host });
  });

  test('is asked by its address if it refuses that name', async () => {
    const hosts: unknown[] = [];
    const url = await member(({ headers: { host } }, response) => {
      hosts.push(host);
      response.writeHead(host === url.host ? 200 : 421).end();
    });
    expect(await askMember(url, { ...get, name: 'seeds.example.com' })).toMatchObject({ status: 200 });
    expect(hosts).toEqual([`seeds.example.com:${url.port}`, url.host]);
  });

  test('is given up when its time is over, or the asker has enough', async () => {
    const url = await member(() => undefined);
    const late = askMember(url, { ...get, timeoutMs: 20 });
    await expect(late).rejects.toMatchObject({ cause: new Error('no response within 20 ms') });
    const stop = new AbortController();
    const stopped = askMember(url, { ...get, signal: stop.signal });
    stop.abort();
    await expect(stopped).rejects.toMatchObject({ name: 'AbortError' });
  });

  test('is not read for ever', async () => {
    const url = await member((_request, response) => {
      const more = (): void => {
        while (!response.destroyed && response.write('x'.repeat(65_536))) {
          // The kernel takes more.
        }
      };
      response.on('drain', more);
      more();
    });
    await expect(askMember(url, get)).rejects.toThrow('its response is too large');
    expect(await textOf(url.host, '/', get)).toBeNull();
  });
});
