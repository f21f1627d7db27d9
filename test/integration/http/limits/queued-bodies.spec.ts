import { PassThrough } from 'node:stream';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { ResponseBuffer } from '../../../../src/http/connections/response-buffer.js';
import type { RestServer } from '../../../../src/http/server/rest-server.js';
import { Scheduler } from '../../../../src/consensus/ports/scheduler.port.js';
import { startHttp } from '../../../support/http/http-harness.js';
import type { HttpHarness } from '../../../support/http/http-harness.js';
import { listenOnLoopback } from '../../../support/ports.js';

const body = JSON.stringify('x'.repeat(40_000));
let http: HttpHarness;
let budgets: RestServer['budgets'];

beforeEach(async () => {
  http = await startHttp();
  ({ budgets } = http.server);
});

afterEach(async () => {
  jest.useRealTimers();
  jest.restoreAllMocks();
  await http.close();
});

/** Puts a large value. The options are the times at which there is room, the body ends, and the scheduler runs its steps. */
async function put(query: string, { roomMs = 0, endMs = 0, parseMs = 0 }) {
  jest.useFakeTimers({ now: 0, doNotFake: ['nextTick', 'setImmediate', 'queueMicrotask'] });
  const [scheduler, steps] = [http.app.get(Scheduler), new Set<() => void>()];
  jest.spyOn(scheduler, 'enqueue').mockImplementation((_kind, step) => void steps.add(step));
  jest.spyOn(scheduler, 'cancel').mockImplementation((_kind, step) => void steps.delete(step));
  const { request: budget } = budgets;
  budget.add(budget.limitBytes);
  setTimeout(budget.add.bind(budget, -budget.limitBytes), roomMs);
  const payload = new PassThrough();
  payload.write(body.slice(0, -1));
  setTimeout(() => payload.end(body.slice(-1)), endMs);
  setTimeout(() => {
    steps.forEach((step) => {
      step();
    });
  }, parseMs);
  const headers = { 'content-length': String(body.length) };
  const response = http.app
    .inject({ method: 'PUT', url: `/key/a${query}`, headers, payload })
    .then(({ statusCode }) => ({ status: statusCode, ms: Date.now() }));
  for (let stepMs = 0; Date.now() <= parseMs; stepMs = 500) {
    // The body and the response take a few turns of the event loop.
    for (let turn = 0; turn < 10; turn += 1) {
      await new Promise(setImmediate);
    }
    await jest.advanceTimersByTimeAsync(stepMs);
  }
  return response;
}

test.each([
  ['?timeout=2s', { parseMs: 15_000 }, 1000],
  ['', { parseMs: 15_000 }, 2500],
  ['?timeout=5m', { parseMs: 15_000 }, 10_000],
  ['?timeout=8s', { roomMs: 2000, parseMs: 15_000 }, 6000],
])('a large body with the query "%s" and queues that open at %j is refused after %d ms', async (query, times, ms) => {
  expect(await put(query, times)).toEqual({ status: 503, ms });
  expect(http.store.read().keyspace.get('a')).toBeUndefined();
  expect(budgets.request.usedBytes).toBe(0);
});

test('the wait for parsing counts towards the timeout, and the transfer with its wait for room does not', async () => {
  expect(await put('?timeout=8s', { roomMs: 9000, endMs: 10_000, parseMs: 12_000 })).toMatchObject({ status: 200 });
  expect(http.raft.lastTimeoutMs).toBe(6000);
});

test('a read waits for room for its response as long as its own timeout', async () => {
  await http.app.inject({ method: 'PUT', url: '/key/a?timeout=1m', payload: body });
  const port = await listenOnLoopback(http.app);
  jest.spyOn(ResponseBuffer.prototype, 'tryReserve').mockReturnValue(false);
  const wait = jest.spyOn(ResponseBuffer.prototype, 'waitAtMost').mockResolvedValue(false);
  const response = await fetch(`http://127.0.0.1:${port}/key/a?timeout=1m`);
  expect(await response.json()).toMatchObject({ code: 'OVERLOADED' });
  expect(wait).toHaveBeenCalledWith(expect.any(Number), 60_000);
});
