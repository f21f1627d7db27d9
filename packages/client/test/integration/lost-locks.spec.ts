import { setTimeout as delay } from 'node:timers/promises';
import { afterEach, expect, it, jest } from '@jest/globals';
import { Deferred } from '../../../../src/shared/lib/deferred.js';
import { RaftdbError } from '../../src/index.js';
import type { HeldLock, RaftdbClient } from '../../src/index.js';
import { connect } from '../support/clients.js';
import { shiftWallClock } from '../support/clock.js';
import { optionsThrough, optionsWithOutage } from '../support/in-memory-server.js';
import { server, store, useTestStore } from '../support/test-store.js';
import { untilAborted } from '../support/waiting.js';

const hourMs = 3_600_000;
const forAnHour = { ttl: '1h' };
const lost = { code: 'LOCK_LOST' };

afterEach(() => {
  jest.restoreAllMocks();
});

useTestStore();

function clientThrough(between: Parameters<typeof optionsThrough>[1]): RaftdbClient {
  return connect(optionsThrough(server, between));
}

function clientWithOutage(isDown: (path: string) => boolean): RaftdbClient {
  return connect(optionsWithOutage(server, ({ path }) => isDown(path)));
}

/** A client whose first `count` grants are `ms` under way. */
function clientWithLateGrants(ms: number, count = 1): RaftdbClient {
  let grants = 0;
  return clientThrough(async ({ method, path }, send) => {
    const response = await send();
    if (method === 'POST' && !path.endsWith('/keepalive') && grants < count) {
      grants += 1;
      shiftWallClock(ms);
      await server.skip(ms);
    }
    return response;
  });
}

it('rejects after work that blocked for longer than the ttl', async () => {
  // Both clocks advance, and no timer fires.
  const block = (): void => {
    const laterMs = performance.now() + hourMs;
    jest.spyOn(performance, 'now').mockReturnValue(laterMs);
    shiftWallClock(hourMs);
  };
  await expect(store.lock('l', forAnHour, block)).rejects.toMatchObject(lost);
});

it.each<[string, (held: HeldLock) => unknown, unknown]>([
  ['its signal', (held) => held.signal.aborted, true],
  ['its remaining time', (held) => held.remainingMs, 0],
  ['a write', (held) => held.put('a', 1, { signal: new AbortController().signal }).catch(() => 'refused'), 'refused'],
])('shows a lock as lost right after a suspension, by %s', async (_by, look, expected) => {
  let seen: unknown;
  const locked = store.lock('l', forAnHour, async (held) => {
    shiftWallClock(hourMs);
    seen = await look(held);
  });
  await expect(locked).rejects.toMatchObject(lost);
  expect(seen).toBe(expected);
});

it('aborts waiting work and leases after a suspension', async () => {
  const leaseLost = untilAborted((await store.lease('1h')).signal);
  const locked = store.lock('l', forAnHour, ({ signal }) => {
    shiftWallClock(hourMs);
    return delay(hourMs, null, { signal });
  });
  await expect(locked).rejects.toMatchObject(lost);
  await leaseLost;
});

it('gains no time from a clock that is set back, and has none after the release', async () => {
  const released = await store.lock('l', forAnHour, (held) => {
    shiftWallClock(-hourMs);
    expect(held.remainingMs / hourMs).toBeCloseTo(0.95, 1);
    return held;
  });
  expect(released.remainingMs).toBe(0);
});

it('renews by the age of the grant, not by its arrival', async () => {
  const renewed = new Deferred<null>();
  const client = clientThrough((request, send) => {
    if (request.path === '/lease') {
      shiftWallClock(0.4 * hourMs);
    } else if (request.path.endsWith('/keepalive')) {
      renewed.resolve(null);
    }
    return send();
  });
  const lease = await client.lease('1h');
  await renewed.promise;
  expect(lease.signal.aborted).toBe(false);
});

it.each([0.9, 1.1])('starts work with a fresh lock if the grant took %d of its ttl', async (part) => {
  await clientWithLateGrants(part * hourMs).lock('l', forAnHour, async (held) => {
    expect(held.remainingMs).toBeGreaterThan(0.9 * hourMs);
    expect(await store.holder('l')).toMatchObject({ fence: held.fence });
  });
});

it('starts no work and hands out no lease if every grant has expired', async () => {
  const client = clientWithLateGrants(1.1 * hourMs, Infinity);
  const work = jest.fn();
  await expect(client.lock('l', forAnHour, work)).rejects.toThrow('longer ttl');
  expect(work).not.toHaveBeenCalled();
  await expect(client.lease('1h')).rejects.toMatchObject({ code: 'LEASE_NOT_FOUND' });
});

it('loses the lock when the store refuses a fenced write', async () => {
  const locked = store.lock('l', forAnHour, async (held) => {
    await store.deletePrefix('l/');
    await held.put('a', 1).catch(() => undefined);
  });
  await expect(locked).rejects.toMatchObject(lost);
});

it.each<[string, number, Error]>([
  ['an AbortError after a loss', hourMs, Object.assign(new Error('aborted'), { name: 'AbortError' })],
  ['any error after a loss', hourMs, new Error('canceled')],
  ['an outage', 0, new RaftdbError('silence', { code: 'UNREACHABLE', status: null })],
])('stands again if the work throws %s, but not after a failure of its own', async (_what, suspendedMs, error) => {
  const work = jest.fn(() => Promise.reject(new Error('second term')));
  work.mockImplementationOnce(() => {
    shiftWallClock(suspendedMs);
    return Promise.reject(error);
  });
  await expect(store.elect('l', forAnHour, work)).rejects.toThrow('second term');
});

it('stays a candidate if the store has no leader at first', async () => {
  const client = clientWithOutage(jest.fn(() => false).mockReturnValueOnce(true));
  await expect(client.elect('l', () => Promise.reject(new Error('elected')))).rejects.toThrow('elected');
});

it('keeps waiting for a lock if an outage ends its first wait', async () => {
  const isWaiting = new Deferred<null>();
  let waits = 0;
  const client = clientWithOutage((path) => {
    if (!path.includes('wait=')) {
      return false;
    }
    waits += 1;
    isWaiting.resolve(null);
    return waits === 1;
  });
  const { outcome } = await store.lock('l', async () => {
    const waiter = { outcome: client.lock('l', () => 'granted').catch(String) };
    await isWaiting.promise;
    return waiter;
  });
  expect(await outcome).toBe('granted');
});
