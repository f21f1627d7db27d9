import { once } from 'node:events';
import { request } from 'node:http';
import type { ClientRequest, IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { finished } from 'node:stream/promises';
import { afterAll, afterEach, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { RestoreService } from '../../../../src/services/backup/restore.service.js';
import { Deferred } from '../../../../src/shared/lib/deferred.js';
import { LeaseService } from '../../../../src/services/lease/lease.service.js';
import { LockService } from '../../../../src/services/lock/lock.service.js';
import { WatchService } from '../../../../src/services/watch/watch.service.js';
import { until } from '../../../support/eventually.js';
import { bearer, endings, joinToken, TokenNode } from '../../../support/http/token-node.js';
import type { Ending, Headers } from '../../../support/http/token-node.js';
import { listenOnLoopback } from '../../../support/ports.js';

const deadlineMs = 15_000;

let node: TokenNode;
let url: string;
let locks = 0;
const sent: ClientRequest[] = [];

beforeAll(async () => {
  node = await TokenNode.start();
  await listenOnLoopback(node.http.app);
  url = await node.http.app.getUrl();
  // More than the buffers of a connection hold.
  const value = Buffer.from(JSON.stringify('x'.repeat(250_000)));
  for (let count = 0; count < 80; count += 1) {
    await node.apply({ kind: 'put', entries: [{ key: `large/${count}`, value }], condition: null });
  }
});

afterEach(() => {
  jest.restoreAllMocks();
  sent.splice(0).forEach((each) => each.destroy());
});

afterAll(() => node.http.close());

/** Sends the headers of a request. */
function begin(method: string, path: string, headers: Headers): [ClientRequest, Promise<IncomingMessage>] {
  const open = request(`${url}${path}`, { method, headers, agent: false, signal: AbortSignal.timeout(deadlineMs) });
  sent.push(open.on('error', () => undefined));
  open.flushHeaders();
  return [open, once(open, 'response').then(([response]) => response as IncomingMessage)];
}

async function codeOf(response: Promise<IncomingMessage>): Promise<string> {
  return (JSON.parse(await text(await response)) as { code?: string }).code ?? 'served';
}

function write(): Promise<void> {
  return node.apply({ kind: 'put', entries: [{ key: 'watched', value: Buffer.from('1') }], condition: null });
}

interface Open {
  /** Causes what the request waits for. */
  readonly proceed: () => unknown;
  /** `served`, `cut off` or the code of the refusal. */
  readonly outcome: () => Promise<string>;
}

async function watch(headers: Headers): Promise<Open> {
  const response = await begin('GET', '/watch?key=watched', headers)[1];
  const outcome = async (): Promise<string> => {
    let events = '';
    for await (const piece of response) {
      events += String(piece);
      if (events.includes('"watched"')) {
        return 'served';
      }
    }
    return /"reason":"(\w+)"/.exec(events)?.[1] ?? events;
  };
  return { proceed: write, outcome };
}

async function longPoll(headers: Headers): Promise<Open> {
  const watches = node.http.app.get(WatchService);
  await until(() => watches.readerCount === 0, 'earlier watches have ended');
  const [, response] = begin('GET', '/watch?key=watched&wait=30s', headers);
  await until(() => watches.readerCount === 1, 'the poll waits');
  return { proceed: write, outcome: () => codeOf(response) };
}

async function download(path: string, headers: Headers): Promise<Open> {
  const response = await begin('GET', path, headers)[1];
  expect(response.statusCode).toBe(200);
  return {
    proceed: write,
    outcome: () =>
      finished(response.resume()).then(
        () => 'served',
        () => 'cut off',
      ),
  };
}

async function lockWait(headers: Headers): Promise<Open> {
  const service = node.http.app.get(LockService);
  await until(() => service.waitingCount === 0, 'earlier waiters have left');
  locks += 1;
  const path = `/lock/job-${locks}`;
  const { fence } = (await node.send('POST', path, bearer(node.root), { ttl: '1h' })).json<{ fence: number }>();
  const [open, response] = begin('POST', `${path}?wait=30s`, headers);
  open.end('{"ttl": "1h"}');
  await until(() => service.waitingCount === 1, 'the request waits for the lock');
  return {
    proceed: () => node.send('DELETE', `${path}?fence=${fence}`, bearer(node.root)),
    outcome: () => codeOf(response),
  };
}

async function slowWrite(headers: Headers): Promise<Open> {
  const [open, response] = begin('PUT', '/key/slow', headers);
  open.write('"first');
  await once(node.http.app.getHttpServer(), 'request');
  return { proceed: () => open.end(' half"'), outcome: () => codeOf(response) };
}

/** Held up between the guard and the proposal. The lease belongs to another name, so only an admin may renew it. */
async function keepalive(headers: Headers): Promise<Open> {
  const { lease } = (await node.send('POST', '/lease', bearer(node.root), { ttl: '1h' })).json<{ lease: string }>();
  const leases = node.http.app.get(LeaseService);
  const gate = new Deferred<null>();
  const start = jest
    .spyOn(leases, 'keepAlive')
    .mockImplementationOnce((...held) => gate.promise.then(() => leases.keepAlive(...held)));
  const [open, response] = begin('POST', `/lease/${lease}/keepalive`, headers);
  open.end();
  await until(() => start.mock.calls.length > 0, 'the keepalive has passed the guard');
  return {
    proceed: () => {
      gate.resolve(null);
    },
    outcome: () => codeOf(response),
  };
}

async function upload(headers: Headers): Promise<Open> {
  const restore = jest.spyOn(node.http.app.get(RestoreService), 'restore');
  const [open, response] = begin('POST', '/restore', headers);
  open.write('r');
  await until(() => restore.mock.calls.length > 0, 'the restore has begun');
  // Its body is read to the end, and replaces no keys.
  const outcome = async (): Promise<string> => (await codeOf(response)).replace('INVALID_BACKUP', 'served');
  return { proceed: () => write().then(() => open.end()), outcome };
}

interface Kind {
  readonly name: string;
  readonly start: (headers: Headers) => Promise<Open>;
  readonly isRead?: boolean;
  /** Whether it also ends while nothing else happens. */
  readonly endsIdle?: boolean;
  /** The outcome of every refusal, if the status was already sent. */
  readonly refused?: string;
}

describe.each<Kind>([
  { name: 'a watch', start: watch, isRead: true, endsIdle: true },
  { name: 'a long poll', start: longPoll, isRead: true, endsIdle: true },
  {
    name: 'a large poll response',
    start: (headers) => download('/watch?prefix=large/&initial=true&wait=30s', headers),
    isRead: true,
    refused: 'cut off',
  },
  { name: 'a backup download', start: (headers) => download('/backup', headers), isRead: true, refused: 'cut off' },
  { name: 'a restore upload', start: upload, endsIdle: true },
  { name: 'a lock wait', start: lockWait, endsIdle: true },
  { name: 'a write with a slow body', start: slowWrite },
  { name: 'a keepalive', start: keepalive },
])('$name', ({ start, isRead = false, endsIdle = false, refused }) => {
  const refusalAfter = (ending: Ending): string => refused ?? (ending === 'narrowed' ? 'FORBIDDEN' : 'UNAUTHENTICATED');

  async function outcomeAfter(headers: Headers, change: () => Promise<void>, isIdle = false): Promise<string> {
    const open = await start(headers);
    await change();
    if (!isIdle) {
      await open.proceed();
    }
    return open.outcome();
  }

  const variants = ['token', ...(isRead ? ['cookie'] : []), ...(endsIdle ? ['token, on an idle node'] : [])];
  describe.each(variants)('ends with its %s', (variant) => {
    test.each(endings)('%s', async (ending) => {
      await node.require(true);
      const token = await node.tokenFor(ending);
      const headers = variant === 'cookie' ? { cookie: `raftdb-session=${await node.session(token)}` } : bearer(token);
      const outcome = await outcomeAfter(headers, () => node.end(token, ending), variant.includes('idle'));
      expect(outcome).toBe(refusalAfter(ending));
    });
  });

  test.each<[string, Headers]>([
    ['no token', {}],
    ['the join token', bearer(joinToken)],
  ])('with %s ends when tokens become required', async (_name, headers) => {
    await node.require(false);
    expect(await outcomeAfter(headers, () => node.require(true), endsIdle)).toBe(refused ?? 'UNAUTHENTICATED');
  });

  test('with a valid token continues when tokens become required', async () => {
    await node.require(false);
    expect(await outcomeAfter(bearer(node.root), () => node.require(true))).toBe('served');
  });

  test.each(endings)('continues while tokens are not required: %s', async (ending) => {
    await node.require(false);
    const token = await node.tokenFor(ending);
    expect(await outcomeAfter(bearer(token), () => node.end(token, ending))).toBe('served');
  });
});
