import { afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals';
import {
  NoLeaderError,
  NoMemberError,
  OutcomeUnknownError,
  OverloadedError,
  ReadTimeoutError,
  StartingError,
} from '../../../../src/consensus/callers/consensus.errors.js';
import { LockService } from '../../../../src/services/lock/lock.service.js';
import { WatchService } from '../../../../src/services/watch/watch.service.js';
import { until } from '../../../support/eventually.js';
import { asking, startHttp } from '../../../support/http/http-harness.js';
import type { HttpHarness } from '../../../support/http/http-harness.js';
import { listenOnLoopback } from '../../../support/ports.js';

let http: HttpHarness;
const ask = asking(() => http);
const late = new ReadTimeoutError('late');
const pass = (seconds: number) => jest.advanceTimersByTimeAsync(seconds * 1000);

beforeEach(async () => {
  jest.useFakeTimers({
    doNotFake: ['nextTick', 'queueMicrotask', 'setImmediate', 'clearImmediate', 'setTimeout', 'clearTimeout'],
  });
  http = await startHttp();
  await ask('PUT', '/key/a', 1);
});

afterEach(async () => {
  await http.close();
  jest.useRealTimers();
});

async function fallBehind() {
  http.raft.failOnOwnRead = late;
  await pass(1);
}

async function watch(accept = 'application/x-ndjson') {
  await listenOnLoopback(http.app);
  return fetch(`${await http.app.getUrl()}/watch?level=stale`, { headers: { accept } });
}

const first = '{"event":"progress","revision":1}\n';
const end = (reason: string) => `{"event":"end","revision":1,"reason":"${reason}"}\n`;

test('a node is ready from its first read in time until one waits too long', async () => {
  const statuses = [];
  for (const error of [late, null, new OverloadedError('busy'), late, null, new NoLeaderError('no response'), null]) {
    http.raft.failOnOwnRead = error;
    await pass(1);
    statuses.push((await ask('GET', '/readyz')).status);
  }
  expect(statuses).toEqual([503, 200, 200, 503, 200, 503, 200]);
});

test('a node that stops applying ends its watches and their connections', async () => {
  const response = await watch();
  await fallBehind();
  expect(await response.text()).toBe(first + end('TIMEOUT'));
  expect(response.headers.get('connection')).toBe('close');
});

test('a watch outlasts an election, but not a longer time without a leader', async () => {
  const response = await watch();
  Object.assign(http.raft, { leaderId: null, failOnOwnRead: new StartingError('no storage') });
  await pass(3);
  expect(http.app.get(WatchService).readerCount).toBe(1);
  await pass(1);
  expect(await response.text()).toBe(first + end('NO_LEADER'));
});

test.each([
  ['application/x-ndjson; heartbeat=true', '1000', '\n\n'],
  ['Application/X-NDJSON;Heartbeat="True"', '1000', '\n\n'],
  ['application/x-ndjson; heartbeat=false', null, ''],
  ['application/x-ndjson', null, ''],
])('Accept: %s gives a heartbeat interval of %s', async (accept, interval, heartbeats) => {
  const response = await watch(accept);
  await pass(2);
  http.app.get(WatchService).onModuleDestroy();
  expect(response.headers.get('raftdb-heartbeat-ms')).toBe(interval);
  expect(await response.text()).toBe(first + heartbeats + end('SHUTTING_DOWN'));
});

test('a node that is behind sends neither heartbeats nor progress', async () => {
  await fallBehind();
  jest.spyOn(http.raft, 'readOwn').mockReturnValue(new Promise(() => undefined));
  const response = await watch('application/x-ndjson; heartbeat=true');
  await pass(20);
  http.app.get(WatchService).onModuleDestroy();
  expect(await response.text()).toBe(first + end('SHUTTING_DOWN'));
});

test('a node that falls behind ends lock waits without naming a holder', async () => {
  await ask('POST', '/lock/job', { ttl: '1h' });
  const waiter = ask('POST', '/lock/job?wait=1m', { ttl: '1h' });
  await until(() => http.app.get(LockService).waitingCount === 1);
  await fallBehind();
  expect(await waiter).toMatchObject({ status: 504, body: { code: 'OUTCOME_UNKNOWN' } });
});

test.each([new NoLeaderError('none'), new OutcomeUnknownError('late'), new OverloadedError('busy')])(
  '$code closes the connection only while the node is behind',
  async (error) => {
    const closes = [];
    for (const ownError of [null, late, null]) {
      http.raft.failOnOwnRead = ownError;
      await pass(1);
      http.raft.failWith = error;
      const { headers } = await http.app.inject({ method: 'PUT', url: '/key/a', payload: '1' });
      closes.push(headers.connection === 'close');
    }
    expect(closes).toEqual([false, true, false]);
  },
);

test('a removed node closes the connection from its first refusal on', async () => {
  http.raft.exclusion = 'removed';
  http.raft.failWith = new NoMemberError('removed');
  const response = await http.app.inject({ method: 'PUT', url: '/key/a', payload: '1' });
  expect(response).toMatchObject({ statusCode: 503, headers: { connection: 'close' } });
});

describe('GET /probe', () => {
  async function isDegraded(member: { matchIndex?: number; lastContactMs?: number | null }) {
    http.raft.progress = [{ id: 'n2', matchIndex: 1, lastContactMs: 0, healthy: true, ...member }];
    return (await ask('GET', '/probe')).body.degraded;
  }

  test.each([
    [390, false],
    [400, true],
    [null, true],
  ])('with a member that was heard %s ms ago, degraded is %s', async (lastContactMs, degraded) => {
    expect(await isDegraded({ lastContactMs })).toBe(degraded);
  });

  test('reports a member that stores nothing, but not one that is slow or has nothing to store', async () => {
    await ask('PUT', '/key/a', 2);
    const results = [];
    for (const matchIndex of [0, 1, 1, 2, 2]) {
      results.push(await isDegraded({ matchIndex }));
      await pass(1);
    }
    expect(results).toEqual([false, false, true, false, false]);
  });

  test('fails unless a quorum confirms a read', async () => {
    const read = jest.spyOn(http.raft, 'readOwn').mockRejectedValue(new NoLeaderError('none'));
    expect(await ask('GET', '/probe')).toMatchObject({ status: 503, body: { code: 'NO_LEADER' } });
    expect(read.mock.calls).toEqual([[{ timeoutMs: 5000 }, 'quorum']]);
  });

  test('fails below the minimum level, where an abandoned write could take effect late', async () => {
    jest.spyOn(http.raft, 'level', 'get').mockReturnValue(7);
    expect(await ask('GET', '/probe')).toMatchObject({ status: 503, body: { code: 'STARTING' } });
  });
});
