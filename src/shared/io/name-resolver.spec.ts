import type { LookupAddress } from 'node:dns';
import { setImmediate as realTurn, setTimeout as realSleep } from 'node:timers/promises';
import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { NameResolver } from './name-resolver.js';

const [first, second] = [[{ address: '127.0.0.1', family: 4 }], [{ address: '127.0.0.2', family: 4 }]];

let resolver: NameResolver;
let queried: string[];
/** What a direct query says about a name that the system does not find. */
let isConfirmedMissing: boolean;
/** What the name server responds, and when: addresses, or the code of an error. */
let server: { result: LookupAddress[] | string; afterMs: number };

beforeEach(() => {
  jest.useFakeTimers();
  queried = [];
  server = { result: first, afterMs: 0 };
  isConfirmedMissing = true;
  const query = async (name: string) => {
    const { result, afterMs } = server;
    queried.push(name);
    await new Promise((resolve) => setTimeout(resolve, afterMs));
    return typeof result === 'string' ? Promise.reject(Object.assign(new Error(result), { code: result })) : result;
  };
  resolver = new NameResolver(query, () => Promise.resolve(isConfirmedMissing));
});

afterEach(() => {
  jest.useRealTimers();
});

/** The addresses or the error's message after `ms`, or `pending`. */
async function resolveWithin(ms: number, name = 'a') {
  const outcome = resolver.resolve(name).catch((error: unknown) => (error as Error).message);
  await advance(ms);
  return Promise.race([outcome, Promise.resolve('pending')]);
}

/** The turn of a slow name begins with a real timer, and the grace period ends with a real immediate. Both precede those set here. */
async function advance(ms: number) {
  await jest.advanceTimersByTimeAsync(0);
  await realSleep(1);
  await jest.advanceTimersByTimeAsync(Math.min(ms, 200));
  await realTurn();
  await jest.advanceTimersByTimeAsync(Math.max(0, ms - 200));
}

it('finds a host that has moved with the next lookup', async () => {
  await resolveWithin(0);
  server = { result: second, afterMs: 100 };
  expect(await resolveWithin(100)).toEqual(second);
  expect([resolver.problems(), jest.getTimerCount()]).toEqual([[], 0]);
});

it('does not take a busy event loop for a slow lookup', async () => {
  await resolveWithin(0);
  server = { result: second, afterMs: 2000 };
  const addresses = resolver.resolve('a');
  jest.advanceTimersByTime(2000);
  expect([resolver.problems(), await addresses, resolver.problems()]).toEqual([[], second, []]);
});

it('shares one slow lookup, and keeps its result for later attempts', async () => {
  server.afterMs = 5000;
  expect([await resolveWithin(2000), await resolveWithin(2000)]).toEqual(['pending', 'pending']);
  expect([queried, resolver.problems()]).toEqual([['a'], ['DNS lookups of a are slow']]);
  expect(resolver.stalledNames()).toEqual(['a']);
  await advance(1000);
  expect(resolver.stalledNames()).toEqual([]);
  server.result = second;
  expect([await resolveWithin(200), await resolveWithin(0)]).toEqual([first, first]);
  await advance(5000);
  expect(await resolveWithin(200)).toEqual(second);
});

it.each([
  ['EAI_AGAIN', 0],
  ['EAI_AGAIN', 10_000],
  ['ENOTFOUND', 10_000],
])(
  'uses the last addresses for ten minutes of an outage that the system reports as %s after %d ms',
  async (result, afterMs) => {
    await resolveWithin(86_400_000);
    server = { result, afterMs };
    isConfirmedMissing = false;
    for (let ms = 0; ms < 600_000; ms += 30_000) {
      expect(await resolveWithin(30_000)).toEqual(first);
    }
    await resolveWithin(afterMs);
    expect(await resolveWithin(afterMs)).toBe(result);
  },
);

it.each(['EAI_AGAIN', 'ENOTFOUND'])(
  'does not blame the name for an outage that the system reports as %s',
  async (result) => {
    await resolveWithin(0);
    server.result = result;
    isConfirmedMissing = false;
    expect([await resolveWithin(0), resolver.problemOf('a')]).toEqual([first, 'DNS lookups of a fail with EAI_AGAIN']);
  },
);

it('bridges a second outage, although no lookup has run since the first', async () => {
  await resolveWithin(0);
  server.result = 'EAI_AGAIN';
  await resolveWithin(86_400_000);
  expect(resolver.problems()).toEqual([]);
  expect(await resolveWithin(0)).toEqual(first);
});

it('drops the addresses of a name that no longer exists', async () => {
  await resolveWithin(0);
  server.result = 'ENOTFOUND';
  expect([await resolveWithin(0), resolver.problemOf('a')]).toEqual(['ENOTFOUND', 'DNS has no address for a']);
  server.result = 'EAI_AGAIN';
  expect(await resolveWithin(0)).toBe('EAI_AGAIN');
  server.result = second;
  expect([await resolveWithin(0), resolver.problemOf('a')]).toEqual([second, null]);
});

it('looks up one slow name at a time, and other names at once', async () => {
  server = { result: 'EAI_AGAIN', afterMs: 10_000 };
  await resolveWithin(0, 'a');
  await resolveWithin(10_000, 'b');
  queried = [];
  for (const name of ['a', 'b', 'c']) {
    await resolveWithin(0, name);
  }
  expect(queried).toEqual(['a', 'c']);
  await advance(10_000);
  await advance(0);
  expect(queried).toEqual(['a', 'c', 'b']);
});

it('forgets the least recently used of more than 1000 names', async () => {
  await resolveWithin(0, 'a');
  await resolveWithin(0, 'b');
  await resolveWithin(0, 'a');
  for (let number = 0; number < 999; number += 1) {
    void resolver.resolve(`n${number}`);
  }
  server.result = 'EAI_AGAIN';
  expect([await resolveWithin(0, 'a'), await resolveWithin(0, 'b')]).toEqual([first, 'EAI_AGAIN']);
});
