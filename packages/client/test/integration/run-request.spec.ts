import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { FetchTransport, listJobs } from '../../src/index.js';
import type { RaftdbClient } from '../../src/index.js';
import { readJob } from '../../src/jobs/job-status.js';
import { RunRequest } from '../../src/jobs/run-request.js';
import type { TestServer } from '../../src/testing/test-server.js';
import type { HttpAnswer } from '../../src/transport/transport.js';
import { closeClients, connect } from '../support/clients.js';
import { optionsThrough, startTestServer } from '../support/in-memory-server.js';

const name = 'jobs/report';
const trigger = `${name}/trigger`;
const [past, future] = ['2020-01-01T00:00:00.000Z', '2999-01-01T00:00:00.000Z'];
const [now, afterwards] = [{ addsRun: false }, { addsRun: true }];

let server: TestServer;
let store: RaftdbClient;

beforeEach(async () => {
  server = await startTestServer();
  store = connect(server.options());
  await record(null);
});

afterEach(async () => {
  await closeClients();
  await server.stop();
});

function record(run: object | null, nextDueAt = future): Promise<unknown> {
  return store.put(`${name}/job`, { nextDueAt, run: run && { dueAt: past, ...run } });
}

/** A request whose first write goes through `between`. If that returns null, the outcome is unknown. */
function requestThrough(between: (send: () => Promise<HttpAnswer>) => Promise<HttpAnswer | null>): RunRequest {
  const init = { status: 504, headers: { 'retry-after': '60' } };
  const lost = new FetchTransport(() => Promise.resolve(Response.json({ code: 'OUTCOME_UNKNOWN' }, init)));
  let isFirst = true;
  const options = optionsThrough(server, async (request, send) => {
    if (!isFirst || request.path !== '/txn') {
      return send();
    }
    isFirst = false;
    return (await between(send)) ?? lost.send(request);
  });
  return new RunRequest(connect(options), name);
}

it('reads one job as the list shows it, and does not take a nested lock for its own', async () => {
  const acquire = (lock: string) => store.request('POST', `/lock/${lock}`, { body: { ttl: '1h', value: lock } });
  await acquire(`${name}/0`);
  await record({ status: 'running' });
  expect(await readJob(store, name)).toMatchObject({ holder: null, lost: true, triggered: false });
  await acquire(name);
  await record({ status: 'running' });
  await store.put(trigger, 1);
  const job = await readJob(store, name);
  expect(job).toMatchObject({ holder: name, lost: false, triggered: true });
  expect(job).toEqual({ ...(await listJobs(store))[0], revision: expect.any(Number) });
});

it.each([
  ['lost', { status: 'running' }, future],
  ['interrupted', { status: 'interrupted' }, future],
  ['retrying', { status: 'retrying' }, future],
  ['due', { status: 'succeeded' }, past],
])('adds a run behind one that is %s only with consent', async (state, run, nextDueAt) => {
  await record(run, nextDueAt);
  const request = new RunRequest(store, name);
  expect([await request.send(now), await store.get(trigger)]).toMatchObject([{ unfinished: { state } }, undefined]);
  expect([await request.send(afterwards), await store.get(trigger)]).toMatchObject([{ kind: 'requested' }, true]);
});

it('writes nothing if a run starts between its read and its write', async () => {
  const request = requestThrough((send) => record({ status: 'retrying' }).then(send));
  expect([await request.send(now), await store.get(trigger)]).toMatchObject([{ kind: 'unfinished' }, undefined]);
});

it('does not write again while a request is pending', async () => {
  const { revision } = await store.put(trigger, true);
  expect(await new RunRequest(store, name).send(now)).toMatchObject({ kind: 'requested' });
  expect(await store.getItem(trigger)).toMatchObject({ modRevision: revision });
});

it.each([
  ['requested', 'its run has finished', true],
  ['changed', 'a scheduled run has followed it', false],
])('is %s, and not written again, if its response was lost and %s', async (kind, _when, manual) => {
  const request = requestThrough((send) => send().then(() => null));
  await expect(request.send(now)).rejects.toMatchObject({ mayHaveHappened: true });
  await store.delete(trigger);
  await record({ status: 'succeeded', manual });
  expect([await request.send(afterwards), await store.get(trigger)]).toMatchObject([{ kind }, undefined]);
});

it('is written again if it has never arrived', async () => {
  const request = requestThrough(() => Promise.resolve(null));
  await expect(request.send(now)).rejects.toMatchObject({ mayHaveHappened: true });
  expect([await request.send(now), await store.get(trigger)]).toMatchObject([{ kind: 'requested' }, true]);
});
