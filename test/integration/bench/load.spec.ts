import { createServer } from 'node:http';
import type { Server, ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { askUntilSteady, roundsInTurns } from '../../../scripts/bench/load/block.js';
import { answerIn } from '../../../scripts/bench/load/clients.js';
import type { BenchRequest } from '../../../scripts/bench/load/requests.js';
import { offer } from '../../../scripts/bench/load/send.js';
import { resultIn } from '../../../scripts/bench/load/wrk.js';

const requests: BenchRequest[] = [
  { method: 'PUT', path: '/key/a', body: '"1"' },
  { method: 'GET', path: '/key/b', body: null },
];

const servers: Server[] = [];

afterEach(() => {
  jest.restoreAllMocks();
  for (const server of servers.splice(0)) {
    server.close();
    server.closeAllConnections();
  }
});

interface Served {
  readonly url: string;
  readonly seen: readonly string[];
  readonly connections: { readonly most: number };
}

/** A server that answers the request of this number, counting from 0, its way. */
async function serving(answer: (number: number, response: ServerResponse) => void): Promise<Served> {
  const seen: string[] = [];
  const connections = { now: 0, most: 0 };
  const server = createServer((request, response) => {
    let body = '';
    request.on('data', (chunk: Buffer) => (body += chunk.toString()));
    request.on('end', () => {
      seen.push(`${request.method ?? ''} ${request.url ?? ''} ${body}`.trimEnd());
      answer(seen.length - 1, response);
    });
  });
  server.on('connection', (socket) => {
    connections.now += 1;
    connections.most = Math.max(connections.most, connections.now);
    socket.once('close', () => (connections.now -= 1));
  });
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, seen, connections };
}

/** Stops the clock of the load generator, so that its time is over only when the server says so. */
function manualClock(): { nowMs: number } {
  const clock = { nowMs: 0 };
  jest.spyOn(performance, 'now').mockImplementation(() => clock.nowMs);
  return clock;
}

/** With a rate of a hundred a second these are twenty requests, one every 10 ms. */
const load = { requests, clients: 50, seconds: 0.2 };

describe('requests by the clock', () => {
  it('are sent in turn, whole, as many as the rate says', async () => {
    const { url, seen } = await serving((_number, response) => response.end('{}'));
    expect(await offer({ ...load, url }, 100)).toMatchObject({ accepted: { count: 20 }, others: 0, unsent: 0 });
    expect([...seen].sort()).toEqual([
      ...Array.from({ length: 10 }, () => 'GET /key/b'),
      ...Array.from({ length: 10 }, () => 'PUT /key/a "1"'),
    ]);
  });

  it('are sent while the server stalls', async () => {
    // Answers nothing until the last request is there: clients that wait for their answers would never send it.
    const held: ServerResponse[] = [];
    const { url } = await serving((number, response) => {
      held.push(response);
      if (number === 19) {
        held.forEach((each) => each.end('{}'));
      }
    });
    expect(await offer({ ...load, url }, 100)).toMatchObject({ accepted: { count: 20 }, unsent: 0 });
  });

  it('count from when they were due, also where they wait for a connection', async () => {
    const clock = manualClock();
    const { url, connections } = await serving((number, response) => {
      clock.nowMs += number === 0 ? 150 : 5;
      response.end('{}');
    });
    const { accepted, served } = await offer({ ...load, url, clients: 1 }, 100);
    expect(connections.most).toBe(1);
    // Those that were due in the first 150 ms waited, each less than the one before.
    expect(accepted.p50Ms).toBeGreaterThan(served.p50Ms);
  });

  it('may be refused or have no answer, and the client goes on with a new connection', async () => {
    const clock = manualClock();
    const { url } = await serving((number, response) => {
      clock.nowMs += 10;
      if (number === 2) {
        response.socket?.destroy();
      } else if (number < 2) {
        response.writeHead(503, number === 0 ? { 'retry-after': '1', 'content-length': 0 } : { 'content-length': 0 });
        response.end();
      } else {
        response.setHeader('connection', 'close').end('{}');
      }
    });
    const { accepted, unsent, ...rest } = await offer({ ...load, url, clients: 2 }, 100);
    expect(rest).toMatchObject({ refused: { count: 2 }, refusedWithoutRetryAfter: 1, others: 1 });
    expect([accepted.count, unsent]).toEqual([17, 0]);
  });
});

it('clients that wait send again once they are answered, until time is over', async () => {
  const clock = manualClock();
  const { url, seen, connections } = await serving((_number, response) => {
    clock.nowMs += 20;
    response.end('{}');
  });
  const { accepted } = await offer({ ...load, url, clients: 4 });
  expect(connections.most).toBe(4);
  expect(accepted.count).toBe(seen.length);
  expect(accepted.count).toBeGreaterThan(4);
  expect(accepted.p50Ms).toBeGreaterThan(15);
});

describe('answerIn', () => {
  const whole = 'HTTP/1.1 503 Unavailable\r\nRetry-After: 2\r\nContent-Length: 4\r\nConnection: close\r\n\r\nbusy';

  it('reads status, Retry-After and whether the connection ends, once the last byte is there', () => {
    expect(answerIn(whole)).toEqual({ status: 503, retryAfter: 2, closes: true });
    for (let length = 0; length < whole.length; length += 1) {
      expect(answerIn(whole.slice(0, length))).toBeNull();
    }
  });

  it('takes an answer in chunks once the last one is there', () => {
    const chunked = 'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n0\r\n\r\n';
    expect(answerIn(chunked)).toMatchObject({ status: 200 });
    for (let length = 0; length < chunked.length; length += 1) {
      expect(answerIn(chunked.slice(0, length))).toBeNull();
    }
  });

  it('refuses an answer of unknown length', () => {
    expect(() => answerIn('HTTP/1.1 200 OK\r\nConnection: close\r\n\r\n')).toThrow('does not say its length');
  });
});

describe('what wrk prints', () => {
  const printed = (line: string): string => `Running 2s test\n  1 threads\n${line}\n`;

  it('has a line of our script', () => {
    const figures = { count: 15_637, seconds: 2.0015, p50Ms: 7.4, p99Ms: 21.345 };
    expect(resultIn(printed(JSON.stringify({ ...figures, errors: 0 })), 'url')).toEqual(figures);
  });

  it.each([
    ['one answer was not 2xx', '{"count":10,"errors":1}', '1 failed'],
    ['nothing was answered', '{"count":0,"errors":0}', 'of 0 requests'],
    ['the script said nothing', 'unable to connect', 'unable to connect'],
  ])('fails the block where %s', (_what, line, message) => {
    expect(() => resultIn(printed(line), 'url')).toThrow(message);
  });
});

it.each([
  ['is as fast at once', [100, 101, 99, 102, 1], 4],
  ['gets faster', [10, 20, 30, 30, 29, 40, 41, 40, 39, 1], 9],
  ['gets faster by little each time', [100, 102, 104, 106, 106, 106, 106, 1], 6],
  ['never gets steady', Array.from({ length: 50 }, (_, place) => 2 ** place), 20],
])('a system that %s is asked until it is steady, or for long enough', async (_, rates, asked) => {
  const left = rates.values();
  expect(await askUntilSteady(() => Promise.resolve(left.next().value ?? NaN))).toEqual(rates.slice(0, asked));
});

it('gives each subject each place in the order equally often', async () => {
  let calls = 0;
  const places = await roundsInTurns(['a', 'b', 'c'], 6, () => Promise.resolve(calls++ % 3));
  expect(places.map((ofSubject) => ofSubject.sort().join(''))).toEqual(['001122', '001122', '001122']);
});
