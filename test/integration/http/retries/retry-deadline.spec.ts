import { Readable } from 'node:stream';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { retentionMarginMs } from '../../../../src/shared/protocol/retries.js';
import { MonotonicClock } from '../../../../src/consensus/loop/monotonic-clock.js';
import { Deferred } from '../../../../src/shared/lib/deferred.js';
import { queueMsMax } from '../../../../src/services/context/request-context.js';
import { Admission } from '../../../../src/services/gateway/admission.js';
import { ENGINE } from '../../../../src/services/validation/engine.js';
import type { Engine } from '../../../../src/services/validation/engine.js';
import { asking, startHttp } from '../../../support/http/http-harness.js';
import type { HttpHarness } from '../../../support/http/http-harness.js';

let http: HttpHarness;
const ask = asking(() => http);
const keyed = { 'idempotency-key': 'k' };

beforeEach(async () => {
  // Fake timers do not replace the scheduler's clock. After a slow step it would rest on a timer that stands still.
  jest.spyOn(MonotonicClock.prototype, 'nowMs').mockReturnValue(0);
  http = await startHttp({ proposalsPendingMax: 2, requestTimeoutMs: 600_000 });
  await ask('PUT', '/schema?prefix=a', { type: 'string' });
});

afterEach(async () => {
  jest.useRealTimers();
  jest.restoreAllMocks();
  await http.close();
});

/** Sends a large batch while every queue on its way is blocked, and opens each at its time. */
async function throughQueues(opensMs: { bulk: number; batched: number; validator: number }) {
  jest.useFakeTimers({ now: 0, doNotFake: ['nextTick', 'setImmediate', 'queueMicrotask'] });
  const opening = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));
  const [admission, engine] = [http.app.get(Admission), http.app.get<Engine>(ENGINE)];
  const other = { body: new Uint8Array(5000) } as never;
  void admission.admitBody(other, 'value', () => opening(opensMs.bulk));
  void admission.admitBatch(other, 2, () => opening(opensMs.batched));
  const validatorOpens = opening(opensMs.validator);
  const check = engine.check.bind(engine);
  jest.spyOn(engine, 'check').mockImplementation((...work) => validatorOpens.then(() => check(...work)));
  const [admitBody, arrival] = [admission.admitBody.bind(admission), new Deferred<void>()];
  jest.spyOn(admission, 'admitBody').mockImplementation((...write) => {
    arrival.resolve();
    return admitBody(...write);
  });
  const propose = jest.spyOn(http.raft, 'propose');
  const operations = [{ op: 'put', key: 'a', value: 'x'.repeat(70_000) }];
  const response = ask('POST', '/batch', { operations }, keyed).then(({ status }) => ({ status, ms: Date.now() }));
  await arrival.promise;
  while (Date.now() < retentionMarginMs) {
    await jest.advanceTimersByTimeAsync(500);
    // The scheduler and the response take a few turns of the event loop.
    for (let turn = 0; turn < 10; turn += 1) {
      await new Promise(setImmediate);
    }
  }
  return { ...(await response), leaderMs: propose.mock.calls[0]?.[1].queueMs };
}

test.each([
  [{ bulk: 29_000, batched: 0, validator: 0 }, 10_000],
  [{ bulk: 9000, batched: 29_000, validator: 0 }, 14_500],
  [{ bulk: 9000, batched: 14_000, validator: 29_000 }, queueMsMax],
])('with queues that open at %j, a write is refused after %d ms, whatever its timeout', async (opensMs, ms) => {
  expect(await throughQueues(opensMs)).toEqual({ status: 503, ms, leaderMs: undefined });
  expect(ms).toBeLessThan(retentionMarginMs);
});

test('the leader may hold a write only for the time that the other queues have left', async () => {
  const outcome = await throughQueues({ bulk: 9000, batched: 14_000, validator: 17_000 });
  expect(outcome).toEqual({ status: 200, ms: 17_000, leaderMs: queueMsMax - 17_000 });
});

test('a retry that states its age waits for a leader within the margin, and a first attempt for its timeout', async () => {
  await ask('PUT', '/key/b', 1, keyed);
  expect(http.raft.lastTimeoutMs).toBeGreaterThan(retentionMarginMs);
  await ask('PUT', '/key/b', 1, { ...keyed, 'idempotency-age': '9m' });
  expect(http.raft.lastTimeoutMs).toBeLessThanOrEqual(queueMsMax);
});

test('a retry ages while its body arrives', async () => {
  const payload = new Readable({
    read() {
      const laterMs = performance.now() + 11_000;
      jest.spyOn(performance, 'now').mockReturnValue(laterMs);
      this.push('1');
      this.push(null);
    },
  });
  const headers = { ...keyed, 'idempotency-age': '560s', 'content-length': '1' };
  const response = await http.app.inject({ method: 'PUT', url: '/key/b', headers, payload });
  expect(response.json()).toMatchObject({ code: 'OUTCOME_UNKNOWN' });
  expect(http.store.read().keyspace.get('b')).toBeUndefined();
});
