import { FetchTransport } from '../../src/index.js';
import type { ClientOptions, HttpAnswer, HttpRequest, Transport } from '../../src/index.js';
import type { TestServer } from '../../src/testing/test-server.js';
import { holdClock, holdingClock, isClockVirtual } from './clock.js';
import { withSend } from './with-send.js';

/** As it is published: in the sources there is no server. On the virtual clock its work takes no time. */
export async function startTestServer(): Promise<TestServer> {
  const server = await holdClock(startPublished());
  const [options, skip] = [server.options.bind(server), server.skip.bind(server)];
  server.skip = (ms) => holdClock(skip(ms));
  server.options = () => {
    const own = options();
    return isClockVirtual() ? { ...own, transport: holdingClock(withoutTimeLimits(own.transport)) } : own;
  };
  return server;
}

async function startPublished(): Promise<TestServer> {
  const path = '../../dist/testing.js';
  const published = (await import(path)) as { readonly TestServer: typeof TestServer };
  return published.TestServer.start();
}

/** The transport of a test server would enforce the limits of a request in real time. */
function withoutTimeLimits(transport: Transport): Transport {
  return withSend(transport, (request) => transport.send({ ...request, patienceMs: Infinity, wholeMs: null }));
}

/** Options of a client whose requests go through `between`, which may lose them or their answers. Any endpoint is the server. */
export function optionsThrough(
  server: TestServer,
  between: (request: HttpRequest, send: () => Promise<HttpAnswer>) => Promise<HttpAnswer>,
): ClientOptions {
  const { endpoints, failsOverEarly, transport } = server.options();
  const base = new URL(endpoints);
  return {
    endpoints,
    failsOverEarly,
    transport: withSend(transport, (request) => between(request, () => transport.send({ ...request, base }))),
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
