import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import type { ClientOptions } from '../../src/index.js';
import { outcomeAfter, problem, scriptedClient, silence, useVirtualTime } from '../support/scripted-client.js';
import type { Sent } from '../support/scripted-client.js';
import { pause } from '../support/waiting.js';

beforeEach(useVirtualTime);
afterEach(() => {
  jest.useRealTimers();
});

type Reply = (request: Sent) => Response | Promise<Response>;

const rejected =
  (logTimeMs: number, members = {}): Reply =>
  () =>
    problem(409, 'EXPIRY_REJECTED', { logTimeMs, scope: 'c', retentionMs: 600_000, ...members });
const written =
  (logTimeMs = 0): Reply =>
  () =>
    Response.json({ revision: 1 }, { headers: { 'raftdb-log-time': `${logTimeMs}@c;retentionMs=600000` } });

/** The last reply repeats. */
function clientOf(replies: readonly Reply[], options: Partial<ClientOptions> = {}) {
  const respond = (request: Sent, number: number) =>
    (replies[Math.min(number, replies.length) - 1] ?? silence)(request);
  const { client, sent } = scriptedClient(respond, { batching: false, ...options });
  return { client, sent, expiries: () => sent.map(({ headers }) => headers['raftdb-expiry']) };
}

it('asks for the time only after a quiet half minute, and reports no failure for it', async () => {
  const onAttempt = jest.fn();
  const replies = [rejected(0), written(0), written(29_000), written(58_000), rejected(88_000), written()];
  const { client, expiries } = clientOf(replies, { onAttempt });
  for (const ms of [29_000, 29_000, 30_000, 0]) {
    await outcomeAfter(ms, client.put('a', 1));
  }
  expect(expiries()).toEqual(['0', '16000@c', '45000@c', '74000@c', '0', '104000@c']);
  expect(onAttempt.mock.calls).toMatchObject(Array(4).fill([{ attempt: 1, code: null }]));
});

it('keeps the expiry once an attempt may have taken effect, and then takes a rejection for an unknown outcome', async () => {
  const { client, expiries } = clientOf([rejected(0), silence, written(50_000), rejected(56_000)]);
  const first = client.put('a', 1);
  await outcomeAfter(1, first);
  await client.put('b', 1);
  expect(await outcomeAfter(7000, first)).toMatchObject({ code: 'OUTCOME_UNKNOWN', mayHaveHappened: true });
  expect(expiries()).toEqual(['0', '16000@c', '16001@c', '16000@c']);
});

it('succeeds although its request for the time was lost', async () => {
  const { client } = clientOf([silence, rejected(0), written()]);
  expect(await outcomeAfter(7000, client.put('a', 1))).toEqual({ revision: 1 });
});

it('stays within the record that a lost request for the time may have left', async () => {
  const { client, expiries } = clientOf([silence, rejected(6000, { retentionMs: 60_000 }), written()], {
    endpoints: '127.0.0.1,127.0.0.2',
    timeoutMs: 120_000,
  });
  await outcomeAfter(7000, client.put('a', 1));
  expect(expiries()).toEqual(['0', '0', '60000@c']);
});

it('says that an earlier attempt of a plain lock request may still get the lock', async () => {
  const { client } = clientOf([rejected(0), silence, () => problem(409, 'LOCKED')]);
  const acquire = () => outcomeAfter(7000, client.request('POST', '/lock/l', { body: { ttl: '10m' } }));
  expect([await acquire(), await acquire()]).toMatchObject([
    { code: 'LOCKED', mayHaveHappened: true },
    { code: 'LOCKED', mayHaveHappened: false },
  ]);
});

it('does not deny a leadership transfer that has begun', async () => {
  const { client } = clientOf([() => problem(409, 'CONFLICT', { mayHaveHappened: true })]);
  await expect(client.request('POST', '/cluster/leader')).rejects.toMatchObject({
    code: 'CONFLICT',
    mayHaveHappened: true,
  });
});

it('follows a jump of the time and a new epoch while nothing can have happened', async () => {
  const { client, expiries } = clientOf([rejected(0), written(), rejected(900_000, { scope: 'c.2' }), written()]);
  await client.put('a', 1);
  await client.put('a', 2);
  expect(expiries().slice(2)).toEqual(['16000@c', '916000@c.2']);
});

it('stays within a short retention, and uses a time that was slow to arrive', async () => {
  const slow: Reply = (request) => pause(40_000).then(() => rejected(0, { retentionMs: 60_000 })(request));
  const { client, expiries } = clientOf([slow, written()], { timeoutMs: 300_000, attemptMs: 100_000 });
  await outcomeAfter(41_000, client.put('a', 1));
  expect(expiries()).toEqual(['0', '60000@c']);
});

it('backs off if every expiry is rejected', async () => {
  const { client, sent } = clientOf([rejected(0)]);
  expect(await outcomeAfter(15_000, client.put('a', 1))).toMatchObject({ mayHaveHappened: false });
  expect(sent.length).toBeLessThan(60);
});

it('keeps the scope of a membership change apart from that of other writes', async () => {
  const removed = () => Response.json({});
  const { client, expiries } = clientOf([rejected(0), written(), rejected(0, { scope: 'c/7' }), removed, written()]);
  await client.put('a', 1);
  await client.request('DELETE', '/cluster/members/n4');
  await client.put('a', 2);
  expect(expiries().slice(2)).toEqual(['0', '16000@c/7', '16000@c']);
});

it.each([
  ['arrives', rejected(0), '600000@c'],
  ['is dropped by a proxy', () => problem(400, 'INVALID_BACKUP'), '0'],
])('reads a backup only once if its expiry %s', async (_what, first, expiry) => {
  const open = jest.fn(() => ReadableStream.from([new Uint8Array(8)]));
  const { client, expiries } = clientOf([first, written()]);
  await client.restore(open);
  expect([open.mock.calls.length, expiries()]).toEqual([1, ['0', expiry]]);
});

it.each<[string, Reply[]]>([
  ['tells the time', [rejected(0)]],
  ['is behind a proxy that drops expiries', [() => Response.json({ revision: 7 })]],
  ['refuses the transaction', [() => problem(404, 'NOT_FOUND')]],
  ['is behind a proxy that refuses the route', [() => new Response('', { status: 403 })]],
  ['elects a leader', [() => problem(503, 'NO_LEADER'), rejected(0)]],
])('sends each long body once to a cluster that %s', async (_what, replies) => {
  const { client, sent } = clientOf([...replies, () => Response.json({ revision: 1 })]);
  const put = () => outcomeAfter(100, client.put('a', 'é'.repeat(10_000)));
  expect([await put(), await put()]).toEqual([{ revision: 1 }, { revision: 1 }]);
  expect(sent.map(({ method }) => method)).toEqual([...replies.map(() => 'POST'), 'PUT', 'PUT']);
});

it('sends a long body although a proxy drops the request for the time', async () => {
  const { client } = clientOf([
    (sent) => (sent.method === 'PUT' ? written()(sent) : Promise.reject(new Error('reset'))),
  ]);
  expect(await outcomeAfter(200, client.put('a', 'x'.repeat(20_000)))).toEqual({ revision: 1 });
});

it('does not deny a batched write whose token became read-only after a lost response', async () => {
  let batches = 0;
  const { client } = scriptedClient((request) => {
    const { operations = [] } = JSON.parse(request.body ?? '') as { operations?: unknown[] };
    const results = operations.map(() => ({ status: 403, code: 'FORBIDDEN' }));
    return results.length > 0 && (batches += 1) === 1 ? silence(request) : Response.json({ results });
  });
  const puts = Promise.allSettled(['a', 'b', 'c'].map((key) => client.put(key, 1)));
  const unknown = { reason: { code: 'OUTCOME_UNKNOWN', mayHaveHappened: true } };
  expect(await outcomeAfter(7000, puts)).toMatchObject([{}, unknown, unknown]);
});
