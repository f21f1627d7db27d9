import { once } from 'node:events';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { RaftdbClient } from '../../src/index.js';
import type { HeldLease, HttpAnswer, HttpRequest } from '../../src/index.js';
import type { TestServer } from '../../src/testing/test-server.js';
import { startVirtualClock, stopVirtualClock } from '../support/clock.js';
import { optionsThrough, startTestServer } from '../support/in-memory-server.js';
import { pause } from '../support/waiting.js';

let server: TestServer;

beforeEach(async () => {
  startVirtualClock();
  server = await startTestServer();
});

afterEach(async () => {
  await server.stop();
  stopVirtualClock();
});

/** An answer of the server, or one in its place. */
function answerOf(status: number, text: string): HttpAnswer {
  const none = (): AsyncIterable<never> => ReadableStream.from([]) as AsyncIterable<never>;
  return { status, header: () => null, text: () => Promise.resolve(text), lines: none, bytes: none };
}

/** What a node does that stands still. */
async function silence({ patienceMs, signal }: HttpRequest): Promise<never> {
  await pause(patienceMs, signal ?? undefined);
  throw new Error('no answer');
}

it('keeps a lock when the node that renews it falls silent', async () => {
  let silent: URL | null = null;
  const renewed = new AbortController();
  const options = optionsThrough(server, async (request, send) => {
    const isRenewal = request.path.endsWith('/keepalive');
    silent ??= isRenewal ? request.base : null;
    const answer = await (request.base === silent ? silence(request) : send());
    if (isRenewal) {
      renewed.abort();
    }
    return answer;
  });
  const endpoints = ['http://localhost', 'http://localhost/second'];
  // With the limits of other calls, the silent node would use up the ttl.
  const store = new RaftdbClient({ ...options, endpoints, attemptMs: 30_000, timeoutMs: 75_000 });
  await store.lock('l', { ttl: '30s' }, async (held) => {
    await Promise.race([renewed.signal, held.signal].map((signal) => once(signal, 'abort')));
  });
  await store.close();
});

it('holds a lease for a month', async () => {
  const store = new RaftdbClient(server.options());
  const lease = await store.lease('30d');
  // A timer that is too long ends after a millisecond, before this one.
  await pause(5);
  expect(lease.signal.aborted).toBe(false);
  await store.close();
});

it('ends the wait for a lease whose first answer was lost', async () => {
  const ending = new AbortController();
  let isLost = false;
  const options = optionsThrough(server, async (request, send) => {
    if (request.path.endsWith('/keepalive')) {
      ending.abort(new Error('enough'));
      return silence(request);
    }
    const answer = await send();
    if (!isLost) {
      isLost = true;
      await answer.text();
      throw new Error('the connection has ended');
    }
    return answer;
  });
  const store = new RaftdbClient(options);
  await expect(store.lease('1h', { signal: ending.signal })).rejects.toThrow('enough');
  await store.close();
});

it('begins no work that should have ended, and gives the lock back', async () => {
  const ending = new AbortController();
  const onAttempt = (): void => {
    ending.abort(new Error('enough'));
  };
  const store = new RaftdbClient({ ...server.options(), onAttempt });
  let hasBegun = false;
  const work = (): void => {
    hasBegun = true;
  };
  await expect(store.lock('l', { signal: ending.signal }, work)).rejects.toThrow('enough');
  expect([hasBegun, await store.holder('l')]).toEqual([false, null]);
  await store.close();
});

it('does not count the time of a lease that was given back while a node renewed it', async () => {
  let lease: HeldLease | null = null;
  const givenBack = new AbortController();
  const options = optionsThrough(server, async ({ path }, send) => {
    const answer = await send();
    if (!path.endsWith('/keepalive')) {
      return answer;
    }
    const text = await answer.text();
    return {
      ...answerOf(answer.status, text),
      text: () => {
        void lease?.revoke();
        givenBack.abort();
        return Promise.resolve(text);
      },
    };
  });
  const store = new RaftdbClient(options);
  lease = await store.lease('30s');
  await once(givenBack.signal, 'abort');
  // A timer of the lease would end before this one.
  await pause(lease.ttlMs);
  expect(lease.signal.aborted).toBe(false);
  await store.close();
});

it('waits no longer for a lock when the client is closed', async () => {
  const asksAgain = new AbortController();
  const sent: string[] = [];
  const store = new RaftdbClient(
    optionsThrough(server, async (request) => {
      const count = sent.push(`${request.method} ${request.path}`);
      if (count === 1) {
        // Somebody else still holds the lock.
        return answerOf(409, '{"code":"LOCKED"}');
      }
      if (count === 2) {
        asksAgain.abort();
        await pause(60_000, request.signal ?? undefined);
      }
      return answerOf(200, '{"name":"l","fence":1,"lease":"1","ttlMs":1000,"waitedMs":0}');
    }),
  );
  const failure = store.lock('l', () => 'done').catch((error: unknown) => error);
  await once(asksAgain.signal, 'abort');
  await store.close();
  expect(await failure).toMatchObject({ code: 'SHUTTING_DOWN' });
  // After the wait it only withdraws the attempt that it aborted.
  expect(sent).toEqual(['POST /lock/l', 'POST /lock/l?wait=20000ms', 'POST /lock/l', 'DELETE /lock/l?fence=1']);
});
