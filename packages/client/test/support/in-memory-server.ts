import { FetchTransport } from '../../src/index.js';
import type { ClientOptions, HttpAnswer, HttpRequest } from '../../src/index.js';
import type { TestServer } from '../../src/testing/test-server.js';

/** As it is published: in the sources there is no server. */
export async function startTestServer(): Promise<TestServer> {
  const path = '../../dist/testing.js';
  const published = (await import(path)) as { readonly TestServer: typeof TestServer };
  return published.TestServer.start();
}

/** Options of a client whose requests go through `between`, which may lose them or their answers. Any endpoint is the server. */
export function optionsThrough(
  server: TestServer,
  between: (request: HttpRequest, send: () => Promise<HttpAnswer>) => Promise<HttpAnswer>,
): ClientOptions {
  const { endpoints, transport } = server.options();
  const base = new URL(endpoints);
  return {
    endpoints,
    transport: {
      send: (request) => between(request, () => transport.send({ ...request, base })),
      close: () => {
        transport.close();
      },
    },
  };
}

/** Options of a client for which the store has no leader, for longer than a call tries, whenever `isDown` says so. */
export function optionsWithOutage(server: TestServer, isDown: (request: HttpRequest) => boolean): ClientOptions {
  const init = { status: 503, headers: { 'retry-after': '60' } };
  const down = new FetchTransport(() => Promise.resolve(Response.json({ code: 'NO_LEADER' }, init)));
  return optionsThrough(server, (request, send) => (isDown(request) ? down.send(request) : send()));
}

/** Options of a client for which the store has no space whenever `isFull` says so. */
export function optionsWithFullStore(server: TestServer, isFull: (request: HttpRequest) => boolean): ClientOptions {
  const full = new FetchTransport(() => Promise.resolve(Response.json({ code: 'STORAGE_FULL' }, { status: 507 })));
  return optionsThrough(server, (request, send) => (isFull(request) ? full.send(request) : send()));
}
