import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { FetchTransport, RaftdbClient } from '../../src/index.js';
import type { TestServer } from '../../src/testing/test-server.js';
import { shiftWallClock, startVirtualClock, stopVirtualClock } from '../support/clock.js';
import {
  optionsThrough,
  optionsWithFullStore,
  optionsWithOutage,
  startTestServer,
} from '../support/in-memory-server.js';

const unavailable = { status: 503 };

let server: TestServer;
let other: RaftdbClient;

beforeEach(async () => {
  startVirtualClock();
  server = await startTestServer();
  other = new RaftdbClient(server.options());
});

afterEach(async () => {
  await other.close();
  await server.stop();
  stopVirtualClock();
});

it('releases a lock that was granted while the caller gave up', async () => {
  const caller = new AbortController();
  const store = new RaftdbClient(
    optionsThrough(server, async (_request, send) => {
      const response = await send();
      if (caller.signal.aborted) {
        return response;
      }
      await response.text();
      caller.abort(new Error('gave up'));
      throw new Error('the connection was closed');
    }),
  );
  await expect(store.lock('job', { ttl: '1h', signal: caller.signal }, () => 'ran')).rejects.toThrow('gave up');
  await store.close();
  expect(await other.lock('job', { waitMs: 0 }, () => 'free')).toBe('free');
});

it('cancels a wait whose node does not see the connection close', async () => {
  const caller = new AbortController();
  let abandoned: Promise<{ status: number }> | undefined;
  const direct = server.options().transport;
  const store = new RaftdbClient(
    optionsThrough(server, async (request, send) => {
      if (!request.path.includes('wait=')) {
        return send();
      }
      abandoned = direct.send({ ...request, signal: null });
      caller.abort(new Error('gave up'));
      throw new Error('the connection was closed');
    }),
  );
  await other.lock('job', async () => {
    await expect(store.lock('job', { signal: caller.signal }, () => 'ran')).rejects.toThrow('gave up');
    await store.close();
  });
  expect((await abandoned)?.status).toBe(412);
  direct.close();
});

it('asks again after a pause when the store has no leader at first', async () => {
  const sentMs: number[] = [];
  const store = new RaftdbClient(optionsWithOutage(server, () => sentMs.push(performance.now()) === 1));
  expect(await store.lock('job', () => 'ran')).toBe('ran');
  const [first = 0, second = 0] = sentMs;
  expect(second - first).toBeGreaterThan(250);
  await store.close();
});

it('keeps a candidate when a store without a leader becomes unreachable', async () => {
  const ending = new AbortController();
  const responses = [Response.json({ code: 'NO_LEADER' }, unavailable), new Response('a proxy', unavailable)];
  const options = optionsThrough(server, async (request, send) => {
    const response = responses.shift();
    if (response === undefined) {
      return send();
    }
    // Each failure uses up the time of its call.
    shiftWallClock(16_000);
    return new FetchTransport(() => Promise.resolve(response)).send(request);
  });
  const store = new RaftdbClient(options);
  await store.elect('job', { signal: ending.signal }, () => {
    ending.abort();
  });
  expect(ending.signal.aborted).toBe(true);
  await store.close();
});

it('sends nothing more after a plain refusal', async () => {
  const codes: (string | null)[] = [];
  const store = new RaftdbClient({ ...server.options(), onAttempt: ({ code }) => codes.push(code) });
  await other.lock('job', async () => {
    await expect(store.lock('job', { waitMs: 0 }, () => 'ran')).rejects.toMatchObject({ code: 'LOCKED' });
    await store.close();
  });
  expect(codes).toEqual(['LOCKED']);
});

it('fails a lock at a full store, but keeps a candidate until there is space', async () => {
  const reasons: (number | null)[] = [];
  const ending = new AbortController();
  const store = new RaftdbClient(optionsWithFullStore(server, () => reasons.length === 0));
  await expect(store.lock('job', () => 'ran')).rejects.toMatchObject({ status: 507, mayHaveHappened: false });
  await store.elect('job', { signal: ending.signal, onWait: ({ status }) => reasons.push(status) }, () => {
    ending.abort();
  });
  expect([reasons, ending.signal.aborted]).toEqual([[507], true]);
  await store.close();
});
