import { afterEach, expect, jest, test } from '@jest/globals';
import type { Settings } from '../../../../src/platform/config/table/settings.js';
import {
  OutcomeUnknownError,
  OverloadedError,
  StorageFullError,
} from '../../../../src/consensus/callers/consensus.errors.js';
import { asking, passTime, raiseLevel, startHttp } from '../../../support/http/http-harness.js';
import type { HttpHarness } from '../../../support/http/http-harness.js';

let http: HttpHarness;
afterEach(() => http.close());

const ask = asking(() => http);
const put = (expiry: string) => ask('PUT', '/key/a', 1, { 'raftdb-expiry': expiry, 'idempotency-key': 'k' });
const rejection = (members = {}) => ({
  status: 409,
  body: { code: 'EXPIRY_REJECTED', scope: 'cluster-1', ...members },
});

async function start(settings: Partial<Settings> = {}) {
  http = await startHttp(settings);
  await passTime(http, 1000);
}

test.each([
  ['asks for the time', '0'],
  ['has passed', '1000@cluster-1'],
  ['lies beyond the retention', '61001@cluster-1'],
  ['is from another cluster', '2000@cluster-2'],
  ['is from another epoch', '2000@cluster-1.2-0a0a0a0a'],
])('an expiry that %s is rejected with all that the next one needs', async (_why, expiry) => {
  await start({ idempotencyRetentionMs: 60_000 });
  expect(await put(expiry)).toMatchObject(rejection({ logTimeMs: 1000, retentionMs: 60_000 }));
  expect(http.store.revision()).toBe(0);
  expect(await put('61000@cluster-1')).toMatchObject({ status: 200 });
});

test.each(['', '2000', '30s', '1.5@cluster-1', '2000@', `${'9'.repeat(16)}@cluster-1`])(
  'the expiry %j is refused with the right form',
  async (expiry) => {
    await start();
    expect(await put(expiry)).toMatchObject({ status: 400, body: { detail: expect.stringContaining('TIME@SCOPE') } });
  },
);

test.each([
  [200, {}],
  [412, { 'if-match': '*' }],
])('a write with the status %i tells the log time', async (status, condition) => {
  await start();
  const headers = { 'raftdb-expiry': '2000@cluster-1', ...condition };
  expect(await http.app.inject({ method: 'PUT', url: '/key/a', payload: '1', headers })).toMatchObject({
    statusCode: status,
    headers: { 'raftdb-log-time': '1000@cluster-1;retentionMs=600000' },
  });
});

test('a new cluster rejects the writes of its predecessor', async () => {
  http = await startHttp();
  expect([await put('2000@cluster-0'), http.store.revision()]).toMatchObject([rejection(), 0]);
});

test.each(['0', '1@cluster-1'])(
  'a node that lags behind the first level does not ignore the expiry %s',
  async (expiry) => {
    http = await startHttp({}, { level: 0 });
    jest.spyOn(http.raft, 'read').mockImplementation(() => {
      raiseLevel(http.store);
      return Promise.resolve();
    });
    expect(await put(expiry)).toMatchObject(rejection());
  },
);

test.each([new OverloadedError(''), new StorageFullError('')])(
  'a full log still tells a time: $code',
  async (error) => {
    await start();
    http.raft.failWith = error;
    expect(await put('0')).toMatchObject(rejection({ logTimeMs: 1000 }));
  },
);

test('a follower that cannot get the time says that nothing was changed', async () => {
  await start();
  http.raft.failWith = new OutcomeUnknownError('');
  expect(await put('0')).toMatchObject({ status: 503, body: { code: 'NO_LEADER' } });
});

test('a leader that cannot commit tells its own time, so that the member in the way can be removed', async () => {
  await start();
  http.raft.failWith = new OutcomeUnknownError('');
  http.raft.leaderTime = { logMs: 7000, sinceRevision: 0 };
  expect(await put('0')).toMatchObject(rejection({ logTimeMs: 7000 }));
});

test('the retry of a finished restore gets its result, even after the expiry', async () => {
  await start();
  await ask('PUT', '/key/a', 1);
  const payload = (await http.app.inject('/backup')).rawPayload;
  const headers = { 'raftdb-expiry': '2000@cluster-1', 'idempotency-key': 'k' };
  const restore = () => http.app.inject({ method: 'POST', url: '/restore', headers, payload });
  const { body } = await restore();
  await passTime(http, 5000);
  expect(await restore()).toMatchObject({ statusCode: 200, body });
});
