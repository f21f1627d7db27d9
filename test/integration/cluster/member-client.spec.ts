import { once } from 'node:events';
import { createServer } from 'node:http';
import type { IncomingMessage, RequestListener, Server } from 'node:http';
import { text } from 'node:stream/consumers';
import { afterEach, describe, expect, test } from '@jest/globals';
import { MemberClient } from '../../../src/cluster/client/member-client.js';
import { sendRequest } from '../../../src/cluster/client/member-request.js';
import { Deferred } from '../../../src/shared/lib/deferred.js';
import { NodeTls } from '../../../src/platform/tls/node-tls.js';

/** Some of the ports that browsers, and `fetch` with them, refuse. */
const refusedPorts = [10_080, 6000, 5060, 5061, 6566, 6665, 6666, 6667, 6668, 6669, 6697];

const servers: Server[] = [];
const get = { method: 'GET', body: null, timeoutMs: 10_000, tls: NodeTls.none, authorization: null } as const;
const client = new MemberClient(NodeTls.none, { authorization: 'Bearer node' });
const options = { timeoutMs: 60_000, signal: undefined };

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
    expect(await sendRequest(url, get)).toMatchObject({ status: 200, text: 'here' });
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
    const answer = await sendRequest(url, { ...get, method: 'POST', body: '{"id":"é"}' });
    expect(answer).toEqual({ status: 307, location: '/elsewhere', contentType: 'text/plain', text: 'there' });
    expect(seen).toEqual([['POST', 'application/json', '{"id":"é"}']]);
  });

  test('gets the name that its address was resolved from as Host', async () => {
    const url = await member((request, response) => response.end(request.headers.host));
    expect(await sendRequest(url, { ...get, name: 'peers.data.svc' })).toMatchObject({
      text: `peers.data.svc:${url.port}`,
    });
    expect(await sendRequest(url, get)).toMatchObject({ text: url.host });
  });

  test('is asked by its address if it refuses that name', async () => {
    const hosts: unknown[] = [];
    const url = await member(({ headers: { host } }, response) => {
      hosts.push(host);
      response.writeHead(host === url.host ? 200 : 421).end();
    });
    expect(await sendRequest(url, { ...get, name: 'seeds.example.com' })).toMatchObject({ status: 200 });
    expect(hosts).toEqual([`seeds.example.com:${url.port}`, url.host]);
  });

  test('is given up when its time is over, or the asker has enough', async () => {
    const url = await member(() => undefined);
    const late = sendRequest(url, { ...get, timeoutMs: 20 });
    await expect(late).rejects.toMatchObject({ cause: new Error('no response within 20 ms') });
    const stop = new AbortController();
    const stopped = sendRequest(url, { ...get, signal: stop.signal });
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
    await expect(sendRequest(url, get)).rejects.toThrow('its response is too large');
    expect(await client.status(url.host, options)).toBeNull();
  });
});

describe('MemberClient', () => {
  const view = {
    clusterId: 'c',
    leaderId: 'n1',
    commitIndex: 9,
    configurationIndex: 8,
    members: [{ id: 'n1', instanceId: 'i1' }],
  };

  async function responding(status: number, body: string): Promise<string> {
    return (await member((_request, response) => response.writeHead(status).end(body))).host;
  }

  test('accepts the view of another release, which lacks or adds fields', async () => {
    const address = await responding(200, JSON.stringify({ ...view, added: true }));
    expect(await client.membershipView(address, options)).toEqual(view);
  });

  test.each([
    ['an error status', 503, JSON.stringify(view)],
    ['a body without members', 200, JSON.stringify({ ...view, members: undefined })],
    ['a body that is not JSON', 200, 'moved'],
  ])('returns no view for %s', async (_what, status, body) => {
    expect(await client.membershipView(await responding(status, body), options)).toBeNull();
  });

  test.each([
    [401, true],
    [403, true],
    [503, false],
  ])('reports status %i during bootstrap as a refusal: %s', async (status, isRefusal) => {
    const address = await responding(status, 'why');
    const refusal = isRefusal ? `${address} answers ${status}: why` : null;
    expect(await client.bootstrapReport(address, options)).toEqual({ report: null, refusal });
  });

  test('reports a refusal without the id of its request', async () => {
    const address = await responding(401, JSON.stringify({ code: 'UNAUTHENTICATED', detail: 'why', requestId: 'r1' }));
    const { refusal } = await client.bootstrapReport(address, options);
    expect(refusal).toBe(`${address} answers 401: UNAUTHENTICATED: why`);
  });

  test('keeps control characters of a refusal out of the log', async () => {
    const address = await responding(403, 'Forbidden\r\n\u001b[2Jby a proxy');
    const { refusal } = await client.bootstrapReport(address, options);
    expect(refusal).toBe(`${address} answers 403: Forbidden [2Jby a proxy`);
  });

  test.each([
    [{ kind: 'join', body: '{"id": "n2"}' }, 'POST', '/join', '{"id": "n2"}'],
    [{ kind: 'remove', id: 'n2' }, 'DELETE', '/cluster/members/n2', ''],
  ] as const)('forwards %j with the token, expiry and timeout of the client', async (change, method, path, body) => {
    const { host } = await member((request, response) => {
      void text(request).then((received) => {
        response.end(JSON.stringify({ method: request.method, url: request.url, body: received, ...request.headers }));
      });
    });
    const authorization = 'Bearer client';
    const echo = await client.forwardChange(host, change, { timeoutMs: 59_999.5, authorization, expiry: '5@c/1' });
    const url = `${path}?redirect=false&timeout=60000ms`;
    expect(JSON.parse(echo.text)).toMatchObject({ method, url, body, authorization, 'raftdb-expiry': '5@c/1' });
  });

  test.each(['bootstrapReport', 'membershipView', 'status'] as const)(
    '%s closes its connection on abort',
    async (method) => {
      const received = new Deferred<IncomingMessage>();
      const { host } = await member((request) => {
        received.resolve(request);
      });
      const stop = new AbortController();
      const pending = client[method](host, { timeoutMs: 3_600_000, signal: stop.signal });
      const { socket } = await received.promise;
      stop.abort();
      await Promise.all([pending, once(socket, 'close')]);
      expect(socket.destroyed).toBe(true);
    },
  );
});
