import { hostname } from 'node:os';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { startNode } from '../../../../src/index.js';
import { Deferred } from '../../../../src/shared/lib/deferred.js';
import type { Lock } from '../../../../src/shared/protocol/answers.js';
import { until } from '../../../../test/support/eventually.js';
import { exactJson, FetchTransport, listJobs, rawJson, triggerJob } from '../../src/index.js';
import type {
  ClientOptions,
  JobRun,
  JobStatus,
  JobWork,
  RaftdbClient,
  RunStatus,
  ScheduleOptions,
} from '../../src/index.js';
import type { JobRecord } from '../../src/jobs/job-record.js';
import type { TestServer } from '../../src/testing/test-server.js';
import { closeClients, connect } from '../support/clients.js';
import { startVirtualClock, stopVirtualClock } from '../support/clock.js';
import { optionsThrough, optionsWithOutage, startTestServer } from '../support/in-memory-server.js';
import { pause, untilAborted } from '../support/waiting.js';

const name = 'jobs/report';
const key = `${name}/job`;
const night = (day: number): string => `2030-01-0${day}T02:00:00.000Z`;
const nightly = { cron: '0 2 * * *', timeZone: 'UTC', ttl: '300d', retryMs: 1000 };

let server: TestServer;
let store: RaftdbClient;
let runs: (JobRun & { readonly replica: string })[];
let errors: unknown[];

beforeEach(async () => {
  startVirtualClock();
  server = await startTestServer();
  jest.setSystemTime(Date.parse('2030-01-01T12:00:00Z'));
  store = connect(server.options());
  runs = [];
  errors = [];
});

afterEach(async () => {
  await closeClients();
  await server.stop();
  stopVirtualClock();
  jest.restoreAllMocks();
});

function startReplica(
  replica: string,
  work: JobWork = () => undefined,
  options: Partial<ScheduleOptions> = {},
  clientOptions: ClientOptions = server.options(),
): RaftdbClient {
  const client = connect(clientOptions);
  const all = { ...nightly, value: replica, onError: (error: unknown) => errors.push(error), ...options };
  void client.schedule(name, all, (held, run) => {
    runs.push({ ...run, replica });
    return work(held, run);
  });
  return client;
}

/** A job whose replicas have been away since before the second night. */
async function makeDue(): Promise<void> {
  await store.put(key, { nextDueAt: night(2) });
  jest.setSystemTime(Date.parse(night(2)));
}

const record = () => store.get<JobRecord>(key);
const untilScheduled = () => until(async () => (await record())?.cron === nightly.cron);
const untilStatus = (status: RunStatus) => until(async () => (await record())?.run?.status === status);
const summary = () => runs.map(({ replica, dueAt, attempt }) => `${replica} ${dueAt.getUTCDate()} #${attempt}`);
const untilInterrupted: JobWork = async ({ signal }) => {
  await untilAborted(signal);
  signal.throwIfAborted();
};

it('runs nothing at a first deployment, and then each occurrence once, in a term of its own', async () => {
  const fences = new Set<number>();
  ['a', 'b'].forEach((replica) => startReplica(replica, ({ fence }) => fences.add(fence)));
  await untilScheduled();
  await pause(5000);
  expect([runs, await record()]).toMatchObject([[], { nextDueAt: night(2), run: null, owedSince: null }]);
  for (const day of [2, 3]) {
    jest.setSystemTime(Date.parse(night(day)) - 3000);
    await until(async () => (await record())?.lastDueAt === night(day));
    await untilStatus('succeeded');
  }
  expect([runs.map(({ dueAt }) => dueAt.toISOString()), fences.size]).toEqual([[night(2), night(3)], 2]);
  expect(await record()).toMatchObject({ nextDueAt: night(4), owedSince: null, run: { host: runs[1]?.replica } });
});

it('passes a run on through more deployments than it has attempts', async () => {
  await makeDue();
  for (const replica of ['a', 'b', 'c']) {
    const client = startReplica(replica, untilInterrupted, { attempts: 1 });
    await until(() => runs.at(-1)?.replica === replica);
    await client.close();
  }
  startReplica('d', undefined, { attempts: 1 });
  await untilStatus('succeeded');
  expect([summary(), errors]).toEqual([['a 2 #1', 'b 2 #1', 'c 2 #1', 'd 2 #1'], []]);
});

it('records work that returns during a shutdown as a success', async () => {
  await makeDue();
  const client = startReplica('a', ({ signal }) => untilAborted(signal));
  await until(() => runs.length === 1);
  await client.close();
  expect((await record())?.run?.status).toBe('succeeded');
});

it('catches up only the latest of the runs that were missed', async () => {
  await makeDue();
  jest.setSystemTime(Date.parse(night(5)) + 60_000);
  startReplica('a');
  await untilStatus('succeeded');
  expect(summary()).toEqual(['a 5 #1']);
});

it.each([
  [new Error('The partner is down.'), 'The partner is down.'],
  [
    new TypeError('fetch failed', { cause: new AggregateError([new Error('refused')]) }),
    'fetch failed: AggregateError: refused',
  ],
  [new Error('Cannot print: no paper', { cause: new Error('no paper') }), 'Cannot print: no paper'],
  [Object.assign(new Error(), { message: { error: 'denied' } }), 'Error'],
  [{ message: 'Not found', config: { token: 'secret' } }, 'Not found'],
  [Object.create(null), 'The error has no message.'],
  [new SyntaxError('Unexpected token \ud83d'), 'Unexpected token \ufffd'],
  [
    { status: 503, code: 'BUSY', token: 'secret' },
    'An object without a message: { code: "BUSY", status: 503, token: … }',
  ],
  [Object.assign(Object.create(null), { reason: 'late' }), 'An object without a message: { reason: "late" }'],
  [undefined, 'undefined'],
  ['a string', 'a string'],
])('retries work that throws %p, and then records the failure', async (thrown, error) => {
  await makeDue();
  // oxlint-disable-next-line typescript/prefer-promise-reject-errors -- work can throw anything
  startReplica('a', () => Promise.reject(thrown));
  await untilStatus('failed');
  expect([summary(), errors]).toEqual([
    ['a 2 #1', 'a 2 #2', 'a 2 #3'],
    [thrown, thrown, thrown],
  ]);
  expect(await record()).toMatchObject({ owedSince: night(2), run: { error } });
});

it('warns of a failed attempt if there is no onError, and names the replica after its host', async () => {
  const warnings = jest.spyOn(process, 'emitWarning').mockImplementation(() => undefined);
  await makeDue();
  void store.schedule(name, { ...nightly, attempts: 1 }, () => Promise.reject(new Error('No paper.')));
  await untilStatus('failed');
  expect(warnings.mock.calls).toEqual([['The job "jobs/report" reports an error: No paper.', 'RaftdbWarning']]);
  expect((await record())?.run?.host).toBe(hostname());
});

it('counts a lost lock as an attempt, and refuses the outcome of the former holder', async () => {
  await makeDue();
  const resumed = new Deferred<null>();
  const first = startReplica('a', () => resumed.promise);
  await until(() => runs.length === 1);
  startReplica('b', () => Promise.reject(new Error('failed')), { attempts: 2 });
  await store.request('DELETE', `/lock/${name}?fence=${String((await store.holder(name))?.fence)}`);
  await untilStatus('failed');
  resumed.resolve(null);
  await first.close();
  expect([summary(), (await record())?.run?.status]).toEqual([['a 2 #1', 'b 2 #2'], 'failed']);
});

it('starts a manual run after the unfinished one, and still runs the next occurrence', async () => {
  await makeDue();
  startReplica('a', async (_held, { manual, attempt }) => {
    if (runs.length === 1) {
      await Promise.all([triggerJob(store, name), triggerJob(store, name)]);
    }
    if (!manual && attempt === 1) {
      throw new Error('failed');
    }
  });
  await until(() => runs.length === 3);
  await untilStatus('succeeded');
  jest.setSystemTime(Date.parse(night(3)));
  await until(() => runs.length >= 4);
  expect(runs.slice(0, 4).map(({ manual }) => manual)).toEqual([false, false, true, false]);
  expect([summary()[3], await store.get(`${name}/trigger`)]).toEqual(['a 3 #1', undefined]);
});

it('starts no attempt whose deadline has passed during the write before it', async () => {
  await makeDue();
  const slow = optionsThrough(server, async (request, send) => {
    await pause(typeof request.body === 'string' && request.body.includes('"running"') ? 4000 : 0);
    return send();
  });
  startReplica('a', undefined, { deadlineMs: 3000 }, slow);
  await untilStatus('missed');
  await until(() => errors.length > 0);
  expect([runs, errors]).toMatchObject([[], [{ name: 'MissedRunError' }]]);
});

it('warns once of a run that has missed its deadline', async () => {
  const warnings = jest.spyOn(process, 'emitWarning').mockImplementation(() => undefined);
  await makeDue();
  await pause(2000);
  void store.schedule(name, { ...nightly, deadlineMs: 1000 }, () => undefined);
  await untilStatus('missed');
  await pause(10_000);
  expect(warnings.mock.calls).toEqual([[expect.stringContaining(`due at ${night(2)} was missed`), 'RaftdbWarning']]);
});

it.each([
  [{ disabled: true }, {}],
  [{}, { jobs: false }],
])('checks but does not run a job with the options %j and those of the client %j', async (options, own) => {
  await makeDue();
  const client = connect({ ...server.options(), ...own });
  const work = jest.fn();
  await client.schedule(name, { ...nightly, ...options }, work);
  expect([work.mock.calls, (await record())?.cron, client.backgroundStatus()]).toEqual([[], undefined, []]);
  expect(() => client.schedule(name, { ...nightly, ...options, cron: '' }, work)).toThrow('is invalid');
});

describe('a replica whose outcome is refused for good', () => {
  it.each([
    [422, { code: 'SCHEMA_VIOLATION' }, 0],
    [403, { code: 'FORBIDDEN' }, 10_000],
    [403, 'from a proxy', 10_000],
    [404, 'from a proxy', 45_000],
    [502, 'from a proxy', 45_000],
  ])('with %d %j reports that, and passes the lock on after %d ms', async (status, body, ms) => {
    await makeDue();
    const refuser = new FetchTransport(() => Promise.resolve(Response.json(body, { status })));
    const refused = optionsThrough(server, (request, send) =>
      typeof request.body === 'string' && request.body.includes('"succeeded"') ? refuser.send(request) : send(),
    );
    let fence = 0;
    startReplica('a', (held) => (fence ||= held.fence), { ttl: '10s' }, refused);
    await until(() => runs.length === 1);
    await pause(ms + 3000);
    expect((await store.holder(name))?.fence).not.toBe(fence);
    expect(errors[0]).toMatchObject({ status });
    startReplica('b');
    await untilStatus('succeeded');
  });
});

describe('in an outage', () => {
  let isDown: boolean;
  const refusing = (status: number, code: string): ClientOptions => {
    const refuser = new FetchTransport(() => Promise.resolve(Response.json({ code }, { status })));
    return optionsThrough(server, (request, send) => (isDown ? refuser.send(request) : send()));
  };

  it.each([
    [503, 'NO_LEADER'],
    [401, 'UNAUTHENTICATED'],
    [403, 'FORBIDDEN'],
    [502, 'from a proxy'],
  ])('a replica that starts during status %d runs the job afterwards', async (status, code) => {
    await makeDue();
    isDown = true;
    const client = startReplica('a', undefined, {}, { ...refusing(status, code), timeoutMs: 1000 });
    await until(() => errors.length >= 2);
    expect(client.backgroundStatus()).toMatchObject([{ kind: 'election', name, state: 'retrying' }]);
    isDown = false;
    await untilStatus('succeeded');
  });

  it.each([
    [503, 'NO_LEADER'],
    [401, 'UNAUTHENTICATED'],
    [507, 'STORAGE_FULL'],
  ])('a success is recorded after 20 seconds of status %d, and is not repeated', async (status, code) => {
    await makeDue();
    isDown = false;
    const work = (): void => {
      isDown = true;
      void pause(20_000).then(() => (isDown = false));
    };
    startReplica('a', work, {}, refusing(status, code));
    await untilStatus('succeeded');
    expect(summary()).toEqual(['a 2 #1']);
  });

  it('a success is recorded after the client has given the lock up, if the store still has it', async () => {
    await makeDue();
    isDown = false;
    const work: JobWork = async ({ signal }) => {
      isDown = true;
      await untilAborted(signal);
      void pause(20_000).then(() => (isDown = false));
    };
    // The store's own clock stays behind, as its log time does in an outage.
    startReplica('a', work, { ttl: '5m' }, refusing(503, 'NO_LEADER'));
    await until(() => runs.length === 1);
    jest.setSystemTime(Date.now() + 300_000);
    await untilStatus('succeeded');
    // The replica reports the loss only when its term has ended.
    await until(() => errors.length > 0);
    expect([summary(), errors]).toMatchObject([['a 2 #1'], [{ code: 'LOCK_LOST' }]]);
  });

  it('an idle job keeps its lock while its token is refused, and runs at once afterwards', async () => {
    isDown = false;
    startReplica('a', undefined, {}, refusing(401, 'UNAUTHENTICATED'));
    await untilScheduled();
    isDown = true;
    await until(() => errors.length >= 3);
    isDown = false;
    await triggerJob(store, name);
    await untilStatus('succeeded');
  });

  it('close() gives up the outcome after the time of a call', async () => {
    await makeDue();
    isDown = false;
    const options = optionsWithOutage(server, () => isDown);
    const client = startReplica('a', () => (isDown = true), {}, options);
    await until(() => isDown);
    const sinceMs = Date.now();
    await client.close();
    expect(Date.now() - sinceMs).toBeLessThan(20_000);
  });
});

it.each([
  ['deleted', undefined],
  ['null', null],
  ['a string', 'paused'],
  ['an array', [1]],
  ['bytes', new Uint8Array([255])],
  ['members of other types', { nextDueAt: 7, lastDueAt: {}, owedSince: 'never', run: 'running' }],
  ['a run without a time', { run: { status: 'retrying', dueAt: 'soon' } }],
  ['a time after the last date', { nextDueAt: '+275760-09-13T00:00:00.000Z', lastDueAt: '9999-12-31T23:59:59Z' }],
  ['a number that JavaScript cannot hold', rawJson('{"note":1e999,"__proto__":{"run":1}}')],
])('repairs a record that is %s with one write, and runs the next occurrence', async (_what, value) => {
  startReplica('a');
  await untilScheduled();
  const editor = connect({ ...server.options(), json: exactJson });
  const { revision } = await (value === undefined ? editor.delete(key) : editor.put(key, value));
  await untilScheduled();
  await pause(5000);
  expect(errors).toEqual([]);
  expect(await store.getItem(key)).toMatchObject({ modRevision: revision + 1, value: { nextDueAt: night(2) } });
  jest.setSystemTime(Date.parse(night(2)));
  await untilStatus('succeeded');
  expect(summary()).toEqual(['a 2 #1']);
});

it.each([
  ['exactJson', exactJson],
  [
    'a parser that makes dates',
    {
      stringify: JSON.stringify,
      parse: (text: string): unknown =>
        JSON.parse(text, (member, value: unknown) =>
          member.endsWith('At') && value ? new Date(value as string) : value,
        ),
    },
  ],
])('works in a namespace with %s', async (_what, json) => {
  await store.put(`shop/${key}`, { nextDueAt: night(1), note: 'kept' });
  const client = startReplica('a', undefined, {}, { ...server.options(), json, namespace: 'shop/' });
  await until(async () => (await listJobs(client))[0]?.run?.status === 'succeeded');
  expect([summary(), await store.get(`shop/${key}`)]).toMatchObject([['a 1 #1'], { note: 'kept' }]);
});

it('costs one request a second while it is idle', async () => {
  let requests = 0;
  const counting = optionsThrough(server, (_request, send) => {
    requests += 1;
    return send();
  });
  startReplica('a', undefined, {}, counting);
  await untilScheduled();
  await pause(2000);
  const before = { requests, revision: (await store.page()).revision };
  await pause(20_000);
  expect(requests - before.requests).toBeLessThanOrEqual(22);
  expect((await store.page()).revision).toBe(before.revision);
});

it('continues in a store whose quota is used up, also with a long error', async () => {
  stopVirtualClock();
  const node = await startNode({ storeBytesMax: 1024 * 1024 });
  try {
    store = connect({ endpoints: node.url });
    const [secondRun, filled] = [new Deferred<void>(), new Deferred<void>()];
    let isFull = false;
    const work = async (): Promise<void> => {
      if (runs.length > 1) {
        secondRun.resolve();
        await filled.promise;
      }
      if (isFull) {
        throw new Error('é'.repeat(5000));
      }
    };
    startReplica('a', work, { cron: '* * * * * *', attempts: 1, onError: () => undefined }, { endpoints: node.url });
    // The store is filled during a run, because the job frees the bytes of its lock and lease after each.
    await secondRun.promise;
    for (let bytes = 512 * 1024; bytes >= 1; bytes /= 2) {
      await Promise.allSettled(['a', 'b'].map((each) => store.put(`fill/${each}${bytes}`, 'x'.repeat(bytes))));
    }
    await expect(store.put('more', 'x'.repeat(600))).rejects.toMatchObject({ status: 507 });
    isFull = true;
    filled.resolve();
    await untilStatus('failed');
    isFull = false;
    await untilStatus('succeeded');
  } finally {
    await closeClients();
    await node.stop();
  }
});

it('lists jobs with their holders and requests, and triggers only those that exist', async () => {
  startReplica('a');
  await untilScheduled();
  await store.putMany({ 'jobs/gone/job': { nextDueAt: night(1) }, 'jobs/bad/job': 7, 'jobs/report/state': 1 });
  expect([await triggerJob(store, 'jobs/gone'), await triggerJob(store, 'jobs/none')]).toEqual([true, false]);
  expect(await listJobs(store)).toMatchObject([
    { name: 'jobs/bad', nextDueAt: null, overdue: true },
    { name: 'jobs/gone', holder: null, triggered: true, overdue: true },
    { name, holder: 'a', triggered: false, overdue: false, cron: nightly.cron, nextDueAt: night(2) },
  ]);
  expect(await listJobs(store, 'jobs/gone', { graceMs: 86_400_000 })).toMatchObject([{ overdue: false }]);
  expect(await store.count('jobs/none')).toBe(0);
  await expect(listJobs(store, '', { keysMax: 2 })).rejects.toThrow('More than 2 keys');
});

describe('a run that is recorded as running', () => {
  const recorded = (status: RunStatus) => ({ nextDueAt: night(2), run: { dueAt: night(1), status, host: 'a' } });
  const acquire = async () =>
    (await store.request<Lock>('POST', `/lock/${name}`, { body: { ttl: '1h', value: 'a' } })).fence;
  const release = (fence: number) => store.request('DELETE', `/lock/${name}?fence=${fence}`);

  /** Lists the job, and lets `change` happen between the listing of the keys and the reads of their values. */
  async function listAround(change: () => Promise<unknown>): Promise<JobStatus | undefined> {
    const options = optionsThrough(server, async (request, send) => {
      const response = await send();
      if (request.path.includes('keysOnly')) {
        await change();
      }
      return response;
    });
    return (await listJobs(connect(options)))[0];
  }

  it('is lost once its lock has ended, even if a replica of the same name has the next one', async () => {
    const fence = await acquire();
    await store.put(key, recorded('running'));
    expect(await listJobs(store)).toMatchObject([{ lost: false }]);
    await release(fence);
    expect(await listJobs(store)).toMatchObject([{ lost: true, holder: null }]);
    await acquire();
    expect(await listJobs(store)).toMatchObject([{ lost: true, holder: 'a' }]);
  });

  it('is not lost if it ends during the listing', async () => {
    const fence = await acquire();
    await store.put(key, recorded('running'));
    const job = await listAround(() => store.put(key, recorded('succeeded')).then(() => release(fence)));
    expect(job).toMatchObject({ lost: false, holder: null, run: { status: 'succeeded' } });
  });

  it('is not lost if it starts during the listing', async () => {
    await store.put(key, recorded('succeeded'));
    const job = await listAround(() => acquire().then(() => store.put(key, recorded('running'))));
    expect(job).toMatchObject({ lost: false, holder: null, run: { status: 'running' } });
  });
});
