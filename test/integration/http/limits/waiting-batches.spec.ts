import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { Deferred } from '../../../../src/shared/lib/deferred.js';
import { Admission } from '../../../../src/services/gateway/admission.js';
import { until } from '../../../support/eventually.js';
import { asking, startHttp } from '../../../support/http/http-harness.js';
import type { HttpHarness } from '../../../support/http/http-harness.js';

const KIB = 1024;
/** Reads of 100 KiB, which are a bulk write for the admission. */
const operations = Array.from({ length: 100 }, () => ({ op: 'get', key: 'k'.repeat(1000) }));

let http: HttpHarness;
const ask = asking(() => http);

beforeEach(async () => {
  http = await startHttp({ proposalsPendingMax: 2, httpRequestBytesMax: 1024 * KIB, requestTimeoutMs: 600_000 });
});

afterEach(() => http.close());

test('large batches that wait for a future revision leave room for bulk writes and other batches', async () => {
  const waits = jest.spyOn(http.raft, 'waitForRevision');
  const future = http.store.revision() + 2;
  const batch = (revision: number) => ask('POST', `/batch?min-revision=${revision}`, { operations });
  const waiting = [batch(future), batch(future)];
  await until(() => waits.mock.calls.length === 2, 'both batches wait');

  expect(await batch(future)).toMatchObject({ status: 503, body: { code: 'OVERLOADED' } });
  expect(await ask('PUT', '/key/large', 'x'.repeat(500 * KIB))).toMatchObject({ status: 200 });
  expect(await batch(future - 1)).toMatchObject({ status: 200 });

  await ask('PUT', '/key/small', 1);
  expect(await Promise.all(waiting)).toMatchObject([{ status: 200 }, { status: 200 }]);
  const next = batch(future + 1);
  await until(() => waits.mock.calls.length === 3, 'the room is free again');
  await ask('PUT', '/key/small', 2);
  expect(await next).toMatchObject({ status: 200 });
});

test('while no further batch may wait, one with writes is refused unparsed, and one of reads is served', async () => {
  const batch = (operations: unknown) => ask('POST', '/batch', { operations });
  const puts = ['a', 'b'].map((key) => ({ op: 'put', key, value: 1 }));
  const stored = new Deferred<void>();
  const propose = http.raft.propose.bind(http.raft);
  jest.spyOn(http.raft, 'propose').mockImplementation((...args) => stored.promise.then(() => propose(...args)));
  const admissions = jest.spyOn(http.app.get(Admission), 'admitBatch');
  const earlier = [batch(puts), batch(puts), batch(puts)];
  await until(() => admissions.mock.calls.length === 3, 'one batch runs and two wait');

  for (const op of ['put', 'increment', 'delete']) {
    expect(await batch({ op, because: 'no list' })).toMatchObject({ status: 503, body: { code: 'OVERLOADED' } });
  }
  expect(http.raft.refusals).toBe(3);
  expect(await batch([{ op: 'get', key: '"op":"put"' }])).toMatchObject({ status: 200 });

  stored.resolve();
  expect(await Promise.all(earlier)).toMatchObject([{ status: 200 }, { status: 200 }, { status: 200 }]);
  expect(await batch({ op: 'put', because: 'no list' })).toMatchObject({ status: 400 });
});
