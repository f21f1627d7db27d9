import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { Deferred } from '../../../../src/shared/lib/deferred.js';
import { exactJson, FetchTransport } from '../../src/index.js';
import type { ClientOptions, HttpAnswer, HttpRequest, RaftdbClient } from '../../src/index.js';
import type { TestServer } from '../../src/testing/test-server.js';
import { closeClients, connect } from '../support/clients.js';
import { shiftWallClock } from '../support/clock.js';
import { optionsThrough, optionsWithFullStore, startTestServer } from '../support/in-memory-server.js';
import { server, store, useTestStore } from '../support/test-store.js';
import { untilAborted } from '../support/waiting.js';

useTestStore();

type Backend = (request: HttpRequest) => Promise<HttpAnswer>;

function responding(status: number, body: string): Backend {
  return (request) => new FetchTransport(() => Promise.resolve(new Response(body, { status }))).send(request);
}

/** A client behind a proxy. `route` cuts its connections, and sends later requests to another backend, or again to the server. */
function behindProxy(options: Partial<ClientOptions> = {}): { client: RaftdbClient; route: (to?: Backend) => void } {
  let backend: Backend | undefined;
  const through = optionsThrough(server, (request, send) => backend?.(request) ?? send());
  const route = (to?: Backend): void => {
    backend = to;
    through.transport?.close();
  };
  return { client: connect({ ...through, ...options }), route };
}

describe('a former holder is told', () => {
  it('before its lock is released', async () => {
    const order: string[] = [];
    const client = connect(optionsThrough(server, (request, send) => (order.push(request.method), send())));
    await client.lock('l', ({ signal }) => {
      signal.addEventListener('abort', () => order.push('abort'));
    });
    expect(order).toEqual(['POST', 'abort', 'DELETE']);
  });

  it('before an election hands over at a full store, which it reports', async () => {
    const client = connect(optionsWithFullStore(server, ({ method }) => method === 'PUT'));
    const failed = new Deferred<unknown>();
    const signals: AbortSignal[] = [];
    const election = client.elect('l', { onError: failed.resolve }, async (held) => {
      signals.push(held.signal);
      await held.put('address', 1);
    });
    expect(await failed.promise).toMatchObject({ status: 507 });
    expect([signals.map(({ aborted }) => aborted), election.status?.state]).toEqual([[true], 'retrying']);
  });

  it('if it may no longer read who holds the lock', async () => {
    const forbidden = responding(403, '{"code":"FORBIDDEN"}');
    const client = connect(
      optionsThrough(server, (request, send) => (request.method === 'GET' ? forbidden(request) : send())),
    );
    const locked = client.lock('l', { ttl: '1h' }, ({ signal }) => {
      shiftWallClock(1_800_000);
      return untilAborted(signal);
    });
    await expect(locked).rejects.toMatchObject({ code: 'LOCK_LOST', message: expect.stringMatching(/permission/) });
  });

  it('by a signal that it took before a suspension', async () => {
    let isAborted = false;
    const locked = store.lock('l', ({ signal }) => {
      shiftWallClock(60_000);
      isAborted = signal.aborted;
    });
    await expect(locked).rejects.toMatchObject({ code: 'LOCK_LOST' });
    expect(isAborted).toBe(true);
  });
});

describe('nothing is delivered after the end', () => {
  const iterators: [string, (signal?: AbortSignal) => AsyncGenerator<unknown, void>][] = [
    ['watch', (signal) => store.watch({ since: 0, signal })],
    ['list', (signal) => store.list('k', { signal })],
    ['children', (signal) => store.children('k', { signal })],
    ['history', (signal) => store.history('k1', { signal })],
  ];

  beforeEach(async () => {
    for (const key of ['k1', 'k1', 'k2']) {
      // Unlike a put, a transaction waits until the new cluster keeps a history.
      await store.txn({ then: [{ op: 'put', key, value: 1 }] });
    }
  });

  it.each(iterators)('of its signal, by %s', async (_name, open) => {
    const stop = new AbortController();
    const items = open(stop.signal);
    await items.next();
    stop.abort(new Error('enough'));
    await expect(items.next()).rejects.toThrow('enough');
  });

  it.each(iterators)('of the client, by %s', async (name, open) => {
    const items = open();
    await items.next();
    await store.close();
    const expected = name === 'watch' ? { done: true } : { code: 'SHUTTING_DOWN' };
    expect(await items.next().catch((error: unknown) => error)).toMatchObject(expected);
  });
});

describe('a copy', () => {
  it.each([404, 403, 502])("reports a proxy's %i, and follows the store again", async (status) => {
    const { client, route } = behindProxy({ timeoutMs: 2000 });
    const refused = new Deferred<null>();
    const onError = (error: unknown): void => {
      if ((error as { status: unknown }).status === status) {
        refused.resolve(null);
      }
    };
    const copy = await client.cached('f/', { onError });
    expect(client.backgroundStatus()).toEqual([
      { kind: 'copy', name: 'f/', state: 'active', error: null, inactiveMs: 0 },
    ]);
    route(responding(status, 'no route'));
    await refused.promise;
    expect([copy.status, copy.error]).toMatchObject([{ state: 'retrying', error: { status } }, null]);
    await store.put('f/a', 1);
    route();
    await new Promise((resolve) => copy.onChange(resolve));
    expect([copy.get('f/a'), copy.status.state]).toEqual([1, 'active']);
    copy.close();
    expect([copy.status.state, client.backgroundStatus()]).toEqual(['closed', []]);
  });

  it('stays retrying while every connection breaks at the same change', async () => {
    async function* untilLong(lines: AsyncIterable<string>): AsyncGenerator<string> {
      for await (const line of lines) {
        if (line.length > 1000) {
          return;
        }
        yield line;
      }
    }
    const client = connect(
      optionsThrough(server, async (_request, send) => {
        const response = await send();
        const lines = response.lines.bind(response);
        return Object.assign(response, { lines: () => untilLong(lines()) });
      }),
    );
    const seen: { readonly inactiveMs: number; readonly ageMs: number }[] = [];
    const done = new Deferred<null>();
    const copy = await client.cached('f/', {
      onError: () => {
        if (seen.push({ inactiveMs: copy.status.inactiveMs, ageMs: copy.ageMs }) === 5) {
          done.resolve(null);
        }
      },
    });
    await store.put('f/long', 'x'.repeat(1000));
    await done.promise;
    // The pauses since the second error are at least 50, 100 and 200 ms.
    expect(Math.min(seen[4]?.inactiveMs ?? 0, seen[4]?.ageMs ?? 0)).toBeGreaterThanOrEqual(350);
  });

  it('fails at a refusal of the store, and stays listed', async () => {
    const { client, route } = behindProxy();
    const errors: unknown[] = [];
    const failed = new Deferred<null>();
    const onError = (error: unknown): void => {
      if (errors.push(error) === 2) {
        failed.resolve(null);
      }
    };
    const copy = await client.cached('f/', { onError });
    route(responding(403, '{"code":"FORBIDDEN"}'));
    await failed.promise;
    expect(errors).toMatchObject([{ code: 'UNREACHABLE' }, { code: 'FORBIDDEN' }]);
    expect([copy.error, client.backgroundStatus()]).toMatchObject([{ code: 'FORBIDDEN' }, [{ state: 'failed' }]]);
  });

  it('fails at a value that its json option rejects', async () => {
    const parse = (text: string): unknown => JSON.parse(text.includes('constructor') ? '' : text);
    const failed = new Deferred<unknown>();
    const copy = await connect({ ...server.options(), json: { ...exactJson, parse } }).cached('f/', {
      onError: failed.resolve,
    });
    await store.put('f/a', { constructor: 1 });
    expect([await failed.promise, copy.error]).toMatchObject([{ code: 'PARSE_FAILED' }, { code: 'PARSE_FAILED' }]);
  });
});

it("keeps a candidate waiting through a proxy's errors", async () => {
  const { client, route } = behindProxy();
  const [waits, failed, leads] = [new Deferred<unknown>(), new Deferred<unknown>(), new Deferred<null>()];
  await store.lock('l', async () => {
    const election = client.elect('l', { onWait: waits.resolve, onError: failed.resolve }, ({ signal }) => {
      leads.resolve(null);
      return untilAborted(signal);
    });
    expect(election.status?.state).toBe('starting');
    await waits.promise;
    expect(election.status?.state).toBe('active');
    route(responding(401, 'Please sign in'));
    await failed.promise;
    expect(election.status).toMatchObject({ kind: 'election', name: 'l', state: 'retrying' });
    route();
  });
  await leads.promise;
});

it('throws an invalid key in the loop of a watch', async () => {
  await expect(store.watch({ keys: 'a\ud800' }).next()).rejects.toMatchObject({ code: 'INVALID_KEY' });
});

it('ends a watch at once if its address is that of another site', async () => {
  const { client, route } = behindProxy();
  route(responding(404, 'Not found'));
  await expect(client.watch().next()).rejects.toMatchObject({ code: 'UNEXPECTED_ANSWER', status: 404 });
});

describe('after a rebuild behind the same address', () => {
  let rebuilt: TestServer;
  let other: RaftdbClient;
  let toRebuilt: Backend;

  beforeEach(async () => {
    rebuilt = await startTestServer();
    other = connect(rebuilt.options());
    const { transport } = rebuilt.options();
    toRebuilt = (request) => transport.send(request);
  });

  afterEach(async () => {
    await closeClients();
    await rebuilt.stop();
  });

  it('a copy reloads and a watch gets gone, although the revisions are equal', async () => {
    const { client, route } = behindProxy();
    await store.putMany({ 'f/a': 'old', 'f/retired': 1 });
    await other.putMany({ 'f/a': 'new' });
    const copy = await client.cached('f/');
    const events = client.watch({ progress: true });
    await events.next();
    route(toRebuilt);
    expect(await new Promise((resolve) => copy.onChange(resolve))).toEqual(['f/a', 'f/retired']);
    expect([[...copy.entries()], (await events.next()).value]).toEqual([
      [['f/a', 'new']],
      { type: 'gone', revision: 1 },
    ]);
  });

  it('an equal fence neither writes nor releases, and a follower sees the new holder', async () => {
    const { client, route } = behindProxy();
    const holders = client.followHolder('l');
    await other.lock('l', { value: 'new' }, async ({ fence }) => {
      const former = client.lock('l', { value: 'old' }, async (held) => {
        expect([held.fence, (await holders.next()).value]).toMatchObject([fence, { value: 'old' }]);
        route(toRebuilt);
        await Promise.allSettled([held.put('a', 1), held.txn({ then: [{ op: 'put', key: 'b', value: 1 }] })]);
      });
      await expect(former).rejects.toMatchObject({ code: 'LOCK_LOST' });
      expect([await other.holder('l'), (await holders.next()).value]).toMatchObject([
        { value: 'new' },
        { value: 'new' },
      ]);
    });
    expect(await other.count()).toBe(0);
  });
});

describe('behind a proxy that normalizes paths', () => {
  function normalized(): RaftdbClient {
    const { endpoints, transport } = server.options();
    const send: Backend = (request) => {
      const [path = '', query] = request.path.split('?');
      const { pathname } = new URL(decodeURIComponent(path).replace(/\/+/g, '/'), endpoints);
      return transport.send({ ...request, path: query === undefined ? pathname : `${pathname}?${query}` });
    };
    return connect(optionsThrough(server, send));
  }

  it.each(['/a', 'x/../a', './a'])('%j stays its own key', async (key) => {
    const client = normalized();
    await store.put('a', 'other');
    const { revision } = await client.put(key, 'own', { ifMissing: true });
    expect([await client.get(key), await store.get(key), (await client.history(key).next()).value]).toMatchObject([
      'own',
      'own',
      { revision },
    ]);
    expect([await client.delete(key, { ifRevision: revision }), await store.get('a')]).toMatchObject([
      { deleted: 1 },
      'other',
    ]);
  });

  it('a lock whose name was changed is released and refused', async () => {
    await expect(normalized().lock('/a', () => 'ran')).rejects.toMatchObject({ code: 'INVALID_KEY' });
    expect(await store.holder('a')).toBeNull();
  });
});
