import { once } from 'node:events';
import { get } from 'node:http';
import type { IncomingMessage } from 'node:http';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, jest, test } from '@jest/globals';
import { TokenBucket } from 'limiter';
import type { Lease, Lock, Written } from '../../../../src/shared/protocol/answers.js';
import type { BatchResult } from '../../../../src/shared/protocol/batches.js';
import { LockService } from '../../../../src/services/lock/lock.service.js';
import { until } from '../../../support/eventually.js';
import { inSeconds, TestIssuer } from '../../../support/http/test-issuer.js';
import { bearer, TokenNode } from '../../../support/http/token-node.js';
import type { Headers } from '../../../support/http/token-node.js';
import { listenOnLoopback } from '../../../support/ports.js';

const kinds = ['secrets', 'bound subjects', 'subjects of one group'] as const;
const forms = ['token', 'cookie'] as const;
const ttl = { ttl: '1h' };
const requestsMax = 20;

interface Caller extends Record<(typeof forms)[number], Headers> {
  /** As the history shows it. */
  readonly name: string;
  /** Takes away the permissions of this caller alone. */
  readonly lockOut: () => Promise<unknown>;
}

let issuer: TestIssuer;
let node: TokenNode;
let url: string;
let pairs = 0;
/** Both callers may write below it. Each test has its own folder and callers. */
let folder: string;
/** Its credentials expire within the hour; those of the second caller last a day. */
let first: Caller;
let second: Caller;
const streams: IncomingMessage[] = [];

beforeAll(async () => {
  issuer = await TestIssuer.start();
  node = await TokenNode.start({
    jwtIssuers: issuer.setting(),
    clientRequestsPerSecond: requestsMax,
    clientWatchesMax: 1,
    clientLockWaitsMax: 1,
    clientOverrides: ['root:requests=0'],
  });
  await listenOnLoopback(node.http.app);
  url = await node.http.app.getUrl();
});

afterEach(() => {
  jest.restoreAllMocks();
  streams.splice(0).forEach((stream) => stream.destroy());
});

afterAll(async () => {
  await node.http.close();
  await issuer.stop();
});

async function createPair(kind: (typeof kinds)[number]): Promise<void> {
  // No bucket refills, so the results do not depend on the speed of the machine.
  jest.spyOn(TokenBucket.prototype, 'drip').mockReturnValue(false);
  pairs += 1;
  folder = `pair-${pairs}`;
  const rules = [{ access: 'write', prefix: `${folder}/` }];
  const create = async (name: string, seconds: number): Promise<Caller> => {
    if (kind === 'secrets') {
      const body = { name, rules, ttl: `${seconds}s` };
      const { token } = await succeed<{ token: string }>('POST /token', bearer(node.root), body);
      return { ...(await formsOf(token)), name, lockOut: () => node.end(token, 'narrowed') };
    }
    const id = kind === 'bound subjects' ? await node.bind({ subject: name }, { name, rules }) : null;
    const unused = { rules: [{ access: 'read', key: 'unused' }] };
    return {
      ...(await formsOf(issuer.jwt({ sub: name, groups: [folder], exp: inSeconds(seconds) }))),
      name: `sso:${name}`,
      lockOut: () => (id === null ? node.bind({ subject: name }, unused) : node.end(id, 'narrowed')),
    };
  };
  if (kind === 'subjects of one group') {
    await node.bind({ group: folder }, { name: folder, rules });
  }
  first = await create(`${folder}-first`, 3000);
  second = await create(`${folder}-second`, 86_400);
}

async function formsOf(token: string): Promise<Pick<Caller, 'token' | 'cookie'>> {
  return { token: bearer(token), cookie: { cookie: `raftdb-session=${await node.session(token)}` } };
}

function send(request: string, headers: Headers, body?: unknown) {
  const [method = '', path = ''] = request.split(' ');
  return node.send(method, path, headers, body);
}

async function succeed<T>(...request: Parameters<typeof send>): Promise<T> {
  const response = await send(...request);
  expect(response.json()).not.toHaveProperty('code');
  return response.json<T>();
}

const statusOf = async (...request: Parameters<typeof send>) => (await send(...request)).statusCode;
const both = <T>(run: (caller: Caller) => Promise<T>) => Promise.all([run(first), run(second)]);
const grant = async ({ token }: Caller) => (await succeed<Lease>('POST /lease', token, ttl)).lease;
const renew = ({ token }: Caller, lease: string) => statusOf(`POST /lease/${lease}/keepalive`, token);
const withSameKey = ({ token }: Caller) => ({ ...token, 'idempotency-key': 'same' });
const acquire = (headers: Headers) => send(`POST /lock/${folder}/job?wait=60s`, headers, ttl);
const release = (headers: Headers, { fence }: Lock) => succeed(`DELETE /lock/${folder}/job?fence=${fence}`, headers);
const untilWaiting = (count: number) =>
  until(() => node.http.app.get(LockService).waitingCount === count, `${count} requests wait for the lock`);

/** Queues the first caller and then the second behind the root token. */
async function queueBoth() {
  const held = (await acquire(bearer(node.root))).json<Lock>();
  const ofFirst = acquire(withSameKey(first));
  await untilWaiting(1);
  const ofSecond = acquire(withSameKey(second));
  await untilWaiting(2);
  return { ofFirst, ofSecond, free: () => release(bearer(node.root), held) };
}

async function watch(headers: Headers): Promise<IncomingMessage> {
  const request = get(`${url}/watch?prefix=${folder}/`, { headers, agent: false });
  const [stream] = (await once(request, 'response')) as [IncomingMessage];
  streams.push(stream);
  return stream;
}

/** False if the stream ends first. */
async function delivers(stream: IncomingMessage, text: string): Promise<boolean> {
  let events = '';
  for await (const chunk of stream) {
    events += String(chunk);
    if (events.includes(text)) {
      return true;
    }
  }
  return false;
}

const losses: [name: string, lose: () => Promise<unknown>, status: number][] = [
  ['is locked out', () => first.lockOut(), 403],
  ['has expired', () => node.end('', 'expired'), 401],
];

describe.each(kinds)('the writes of two %s', (kind) => {
  beforeEach(() => createPair(kind));

  test('each renews only its own lease, also at the same moment', async () => {
    const leases = await both(grant);
    expect(await both((caller) => Promise.all(leases.map((lease) => renew(caller, lease))))).toEqual([
      [200, 403],
      [403, 200],
    ]);
  });

  test('only its owner attaches a key to a lease, locks with it or revokes it', async () => {
    const lease = await grant(second);
    expect(await both(({ token }) => statusOf(`PUT /key/${folder}/a?lease=${lease}`, token, 1))).toEqual([403, 200]);
    expect(await both(({ token }) => statusOf(`POST /lock/${folder}/job`, token, { lease }))).toEqual([403, 200]);
    expect(await both(({ token }) => statusOf(`DELETE /lease/${lease}`, token))).toEqual([403, 200]);
  });

  test('each has its own slot to wait for a lock, gets the lock in turn, and alone renews it', async () => {
    const { ofFirst, ofSecond, free } = await queueBoth();
    expect((await acquire(first.token)).json()).toMatchObject({ limit: 'lock-waits' });
    await free();
    const earlier = (await ofFirst).json<Lock>();
    expect(await both((caller) => renew(caller, earlier.lease))).toEqual([200, 403]);
    await release(first.token, earlier);
    const later = (await ofSecond).json<Lock>();
    expect(later.fence).toBeGreaterThan(earlier.fence);
    expect(await both((caller) => renew(caller, later.lease))).toEqual([403, 200]);
  });

  test.each(losses)('the lock passes over a waiter that %s', async (_name, lose, status) => {
    const { ofFirst, ofSecond, free } = await queueBoth();
    await lose();
    await free();
    expect((await ofFirst).statusCode).toBe(status);
    expect(await renew(second, (await ofSecond).json<Lock>().lease)).toBe(200);
  });

  test('equal writes with one idempotency key take effect once for each', async () => {
    const write = (caller: Caller) => succeed<Written>(`PUT /key/${folder}/a`, withSameKey(caller), 1);
    const written = [await write(first), await write(second)];
    expect(await both(write)).toEqual(written);
    expect(await succeed(`GET /key/${folder}/a?history=true`, first.token)).toMatchObject({
      changes: [second, first].map(({ name }) => ({ token: name })),
    });
  });

  test('equal batches and their retries have the results of their own caller', async () => {
    const operations = (await both(grant)).map((lease) => ({ op: 'put', key: `${folder}/${lease}`, value: 1, lease }));
    const run = (caller: Caller) =>
      succeed<{ results: BatchResult[] }>('POST /batch', withSameKey(caller), { operations });
    const batches = await both(run);
    expect(batches.map(({ results }) => results.map(({ status }) => status))).toEqual([
      [200, 403],
      [403, 200],
    ]);
    expect(await both(run)).toEqual(batches);
  });
});

describe.each(kinds.flatMap((kind) => forms.map((form) => [kind, form] as const)))(
  'the reads of two %s by %s',
  (kind, form) => {
    beforeEach(() => createPair(kind));

    test('only its owner reads a lease', async () => {
      const lease = await grant(second);
      expect(await both((caller) => statusOf(`GET /lease/${lease}`, caller[form]))).toEqual([403, 200]);
    });

    test.each(losses)('equal watches and reads end only for the caller that %s', async (_name, lose) => {
      const watches = await both((caller) => watch(caller[form]));
      expect(watches.map(({ statusCode }) => statusCode)).toEqual([200, 200]);
      await lose();
      await succeed(`PUT /key/${folder}/a`, second.token, 'news');
      expect(await Promise.all(watches.map((stream) => delivers(stream, 'news')))).toEqual([false, true]);
      const reads = await both((caller) => send(`GET /key/${folder}/a`, caller[form]));
      expect(reads.map(({ body }) => body.includes('news'))).toEqual([false, true]);
    });

    test('each has its own limit of watches', async () => {
      await watch(first.token);
      expect(await both(async (caller) => (await watch(caller[form])).statusCode)).toEqual([429, 200]);
    });

    test('each has its own rate, which a batch uses up', async () => {
      // The session has taken one request.
      const operations = Array.from({ length: requestsMax - 1 }, () => ({ op: 'get', key: `${folder}/a` }));
      await succeed('POST /batch', first.token, { operations });
      expect(await both((caller) => statusOf(`GET /key?prefix=${folder}/`, caller[form]))).toEqual([429, 200]);
    });
  },
);
