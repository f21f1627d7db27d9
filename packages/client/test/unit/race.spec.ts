import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { FetchTransport } from '../../src/index.js';
import type { ClientOptions, RaftdbClient } from '../../src/index.js';
import { openResponse, outcomeAfter, problem, silence, useVirtualTime } from '../support/scripted-client.js';
import { after, clientOf, degraded, frozenA, isProbe, written } from '../support/scripted-cluster.js';
import type { Request, Respond } from '../support/scripted-cluster.js';
import { pause } from '../support/waiting.js';

beforeEach(useVirtualTime);
afterEach(() => {
  jest.useRealTimers();
});

/** One address, while a member is down. The last reply repeats. */
function clientWith(replies: readonly Respond[], options: Partial<ClientOptions> = {}, timeMs = 0) {
  const attempts: Request[] = [];
  const respond: Respond = (request) => {
    if (isProbe(request)) {
      return degraded(request);
    }
    if (request.headers['raftdb-expiry'] === '0') {
      const rejection = problem(409, 'EXPIRY_REJECTED', { logTimeMs: 0, scope: 'c', retentionMs: 600_000 });
      return timeMs === 0 ? rejection : pause(timeMs).then(() => rejection);
    }
    return (replies[Math.min(attempts.push(request), replies.length) - 1] ?? silence)(request);
  };
  const openCount = () => attempts.filter(({ signal }) => !signal.aborted).length;
  return { ...clientOf(respond, { endpoints: '127.0.0.1', ...options }), attempts, openCount };
}

const slowly =
  (ms: number, body: object = written) =>
  () =>
    after(ms, body);
const refused = (ms: number, status: number, code: string) => () => pause(ms).then(() => problem(status, code));

describe('a slow call', () => {
  it.each<[string, (client: RaftdbClient) => Promise<unknown>]>([
    ['put', (client) => client.put('k', 1)],
    ['put with little time', (client) => client.put('k', 1, { timeoutMs: 5000 })],
    ['read', (client) => client.request('GET', '/key?prefix=')],
  ])('loses no time, has one copy at most, and leaves nothing open: %s', async (_name, send) => {
    const { client, openCount } = clientWith([slowly(4900)]);
    const call = send(client);
    expect([await outcomeAfter(4800, call), openCount()]).toEqual(['pending', 2]);
    expect([await outcomeAfter(101, call), openCount()]).toEqual([written, 0]);
  });

  it('sends its copies with the same key, expiry and token', async () => {
    let count = 0;
    const { client, attempts } = clientWith([slowly(1), slowly(3000)], { token: () => `t${(count += 1)}` });
    await outcomeAfter(4900, client.get('k'));
    await outcomeAfter(3001, client.put('k', 1));
    const [, original, ...copies] = attempts.map(({ headers }) => headers);
    expect(copies).toEqual(Array(3).fill(original));
  });

  it('ends the race before it uses another token', async () => {
    let count = 0;
    const replies = [silence, refused(1, 401, 'UNAUTHENTICATED'), silence];
    const { client, attempts, openCount } = clientWith(replies, { token: () => `t${(count += 1)}` });
    await outcomeAfter(700, client.put('k', 1));
    expect([attempts.at(-1)?.headers.authorization, openCount()]).toEqual(['Bearer t2', 1]);
  });

  it('outlasts several tokens that expire between its attempts', async () => {
    let count = 0;
    const expired = refused(1, 401, 'UNAUTHENTICATED');
    const replies = [expired, silence, expired, silence, expired, slowly(1)];
    const { client } = clientWith(replies, { token: () => `t${(count += 1)}` });
    expect(await outcomeAfter(2000, client.put('k', 1))).toEqual(written);
  });

  it('wins with a refusal that the nodes remember', async () => {
    const { client } = clientWith([refused(2000, 412, 'CONDITION_FAILED')]);
    const outcome = await outcomeAfter(2001, client.put('k', 1, { ifMissing: true }));
    expect(outcome).toMatchObject({ code: 'CONDITION_FAILED', mayHaveHappened: false });
  });

  it('wins with a missing key', async () => {
    expect(await outcomeAfter(2001, clientWith([refused(2000, 404, 'KEY_NOT_FOUND')]).client.get('k'))).toBeUndefined();
  });

  it.each([
    [401, 'UNAUTHENTICATED'],
    [403, 'FORBIDDEN'],
    [503, 'NO_LEADER'],
    [507, 'STORAGE_FULL'],
  ])('does not win with %d %s, because its copy may take effect', async (status, code) => {
    const { client } = clientWith([refused(700, status, code), slowly(400)]);
    expect(await outcomeAfter(1100, client.put('k', 1))).toEqual(written);
  });

  it('does not win with the refusal of one branch of a transaction', async () => {
    const { client } = clientWith([refused(700, 404, 'LEASE_NOT_FOUND'), slowly(400, { ...written, results: [] })]);
    expect(await outcomeAfter(1100, client.txn({ then: [] }))).toMatchObject(written);
  });

  it.each([15_000, 3000])('wins while its refused copy backs off, with a timeout of %d ms', async (timeoutMs) => {
    const overloaded = () => Response.json({ code: 'OVERLOADED' }, { status: 503, headers: { 'retry-after': '5' } });
    const { client } = clientWith([slowly(2000), overloaded], { timeoutMs });
    expect([await outcomeAfter(2001, client.put('k', 1)), jest.getTimerCount()]).toEqual([written, 0]);
  });

  it('uses the log time that a stalled attempt brings', async () => {
    const { client } = clientWith([slowly(1)], {}, 3000);
    expect(await outcomeAfter(3500, client.put('k', 1))).toEqual(written);
  });

  it('ends both attempts when it is aborted', async () => {
    const { client, openCount } = clientWith([silence]);
    const stop = new AbortController();
    const call = client.put('k', 1, { signal: stop.signal });
    expect([await outcomeAfter(700, call), openCount()]).toEqual(['pending', 2]);
    stop.abort('stop');
    expect([await outcomeAfter(1, call), openCount()]).toEqual(['stop', 0]);
  });

  it('keeps only the winner of a watch open, until the loop ends', async () => {
    const open: Respond = (request) =>
      pause(1000).then(() => openResponse(request, '{"event":"synced","revision":1}\n'));
    const { client, attempts, openCount } = clientWith([open]);
    const events = client.watch({ initial: true });
    expect(await outcomeAfter(1001, events.next())).toMatchObject({ value: { type: 'present' } });
    expect(attempts.map(({ signal }) => signal.aborted)).toEqual([false, true]);
    await events.return();
    expect(openCount()).toBe(0);
  });
});

describe('a burst', () => {
  const burst = (client: RaftdbClient) => Promise.all(Array.from({ length: 50 }, (_, n) => client.put(`k${n}`, 1)));

  it('has only eight copies at a time if it is slow', async () => {
    const { client, openCount } = clientWith([slowly(3000)]);
    const puts = burst(client);
    expect([await outcomeAfter(2900, puts), openCount()]).toEqual(['pending', 58]);
    expect(await outcomeAfter(101, puts)).toHaveLength(50);
  });

  it('needs only one search if it is lost', async () => {
    const { client } = clientWith([(request) => (request.atMs < 500 ? silence(request) : after(10, written))]);
    expect(await outcomeAfter(700, burst(client))).toHaveLength(50);
  });
});

describe('a renewal', () => {
  const granted = slowly(1, { lease: 'l', ttlMs: 9000 });

  it('keeps its connection after its copy has won', async () => {
    const { client, attempts } = clientWith([granted, slowly(2000), granted]);
    await outcomeAfter(4000, client.lease('9s'));
    expect([attempts.length, attempts[1]?.signal.aborted]).toEqual([3, false]);
  });

  it('asks for its own connection, and leaves its copy that of the probe', async () => {
    const send = jest.spyOn(FetchTransport.prototype, 'send');
    await outcomeAfter(4000, clientWith([granted, silence, granted]).client.lease('9s'));
    expect(send.mock.calls.map(([{ purpose }]) => purpose)).toEqual([
      'grant',
      'grant',
      'renewal',
      undefined,
      undefined,
    ]);
    send.mockRestore();
  });

  it('learns from its copy that the lease has ended', async () => {
    const { client } = clientWith([granted, silence, refused(1, 404, 'LEASE_NOT_FOUND'), silence]);
    expect(await outcomeAfter(3700, client.lease('9s'))).toHaveProperty('signal.aborted', true);
  });
});

describe('a long body', () => {
  const megabyte = 'x'.repeat(1_000_000);

  it.each([1, 20])('is sent once while %d of them may share a slow link', async (count) => {
    const { client, to } = clientWith([slowly(4500)]);
    const puts = Array.from({ length: count }, (_, n) => client.put(`k${n}`, megabyte.slice(0, 1_000_000 / count)));
    expect(await outcomeAfter(4501, Promise.all(puts))).toHaveLength(count);
    expect(to('/key')).toHaveLength(count);
  });

  it('still gets its copy within six seconds', async () => {
    const { client } = clientWith([silence, slowly(1)]);
    expect(await outcomeAfter(5200, client.put('k', megabyte))).toEqual(written);
  });

  it('gets its copy at once if the link has proved fast', async () => {
    const { client } = clientWith([slowly(30), silence, slowly(30)]);
    await outcomeAfter(100, client.put('k', megabyte));
    expect(await outcomeAfter(700, client.put('k', megabyte))).toEqual(written);
  });

  it('is aborted before it moves to another endpoint', async () => {
    const { client, to } = clientOf((request) =>
      isProbe(request) ? frozenA(request) : request.path === '/key/k' ? silence(request) : degraded(request),
    );
    await outcomeAfter(1000, client.put('k', megabyte));
    expect(to('/key').map(({ node, signal }) => `${node} ${signal.aborted}`)).toEqual(['a true', 'b false']);
  });
});
