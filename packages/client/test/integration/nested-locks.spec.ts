import { setImmediate as nextTurn } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, expect, it, jest } from '@jest/globals';
import { Injectable } from '@nestjs/common';
import { Deferred } from '../../../../src/shared/lib/deferred.js';
import { RaftdbClient } from '../../src/index.js';
import { heldLock, LeaderOnly, WithLock } from '../../src/nestjs/index.js';
import type { TestServer } from '../../src/testing/test-server.js';
import { shiftWallClock, startVirtualClock, stopVirtualClock } from '../support/clock.js';
import { startTestServer } from '../support/in-memory-server.js';
import { closeReplicas, startReplica } from '../support/replicas.js';
import { untilAborted } from '../support/waiting.js';

@Injectable()
class Service {
  @WithLock('l')
  async locked<Result>(work: () => Result): Promise<Awaited<Result>> {
    return await work();
  }

  @WithLock('m')
  async underOther(work: () => unknown): Promise<unknown> {
    return await work();
  }

  @WithLock('l', { ifTaken: 'skip' })
  skipping(): Promise<string> {
    return Promise.resolve('ran');
  }

  @WithLock('l', { waitMs: 1 })
  impatient(): Promise<string> {
    return Promise.resolve('ran');
  }
}

@Injectable()
class Leader extends Service {
  @LeaderOnly('l')
  async leading(work: () => unknown): Promise<unknown> {
    return await work();
  }
}

let server: TestServer;
let store: RaftdbClient;

beforeAll(async () => {
  startVirtualClock();
  server = await startTestServer();
  store = new RaftdbClient(server.options());
});

afterEach(closeReplicas);

afterAll(async () => {
  await store.close();
  await server.stop();
  stopVirtualClock();
});

async function untilLeading(leader: Leader): Promise<Leader> {
  const deadline = AbortSignal.timeout(30_000);
  while ((await leader.leading(() => true)) === undefined) {
    if (deadline.aborted) {
      throw new Error('The only candidate was not elected.');
    }
    await nextTurn();
  }
  return leader;
}

/** Starts three pieces of work side by side through `run`. @returns In which order they began and ended. */
async function orderOf(run: (work: () => Promise<void>) => Promise<unknown>): Promise<string> {
  let order = '';
  const work = async (name: string): Promise<void> => {
    order += name;
    await nextTurn();
    order += name;
  };
  await Promise.all(['a', 'b', 'c'].map((name) => run(() => work(name))));
  return order;
}

it('runs parallel nested calls one at a time, at any depth', async () => {
  const service = await startReplica(Service, server.options());
  const order = await service.locked(() => orderOf((work) => service.locked(() => service.locked(work))));
  expect(order).toBe('aabbcc');
});

it.each(['returns', 'throws'])('keeps the lock for a nested call whose caller %s first', async (how) => {
  const service = await startReplica(Service, server.options());
  const gate = new Deferred<null>();
  let nested: Promise<unknown> | undefined;
  const caller = (): Promise<void> => {
    nested = service.locked(() => gate.promise.then(() => heldLock().put('a', 1)));
    return how === 'throws' ? Promise.reject(new Error('failed')) : Promise.resolve();
  };
  const [{ status }] = await Promise.allSettled([service.locked(() => service.locked(caller))]);
  const other = await service.skipping();
  gate.resolve(null);
  await nested;
  expect([status, other]).toEqual([how === 'throws' ? 'rejected' : 'fulfilled', undefined]);
  await closeReplicas();
  expect(await store.holder('l')).toBeNull();
});

it('applies ifTaken and waitMs among nested calls', async () => {
  const service = await startReplica(Service, server.options());
  await service.locked(async () => {
    const gate = new Deferred<null>();
    const first = service.locked(() => gate.promise);
    const others = await Promise.allSettled([service.skipping(), service.impatient()]);
    gate.resolve(null);
    await first;
    expect(others).toMatchObject([{ value: undefined }, { reason: { code: 'LOCKED' } }]);
    expect([await service.skipping(), await service.skipping()]).toEqual(['ran', 'ran']);
  });
});

it('starts no nested call after the lock is lost', async () => {
  const service = await startReplica(Service, server.options());
  const work = jest.fn();
  const outer = service.locked(() => {
    shiftWallClock(60_000);
    return service.locked(work);
  });
  await expect(outer).rejects.toMatchObject({ code: 'LOCK_LOST' });
  expect(work).not.toHaveBeenCalled();
});

it('rejects a queued call as soon as the lock is lost', async () => {
  const service = await startReplica(Service, server.options());
  let seen: unknown;
  const outer = service.locked(async () => {
    const { signal } = heldLock();
    const first = service.locked(() => untilAborted(signal).then(() => nextTurn()));
    const queued = service.locked(() => 'ran');
    shiftWallClock(60_000);
    seen = await Promise.race([first.catch(() => 'the first call ended'), queued.catch((error: unknown) => error)]);
  });
  await expect(outer).rejects.toMatchObject({ code: 'LOCK_LOST' });
  expect(seen).toMatchObject({ code: 'LOCK_LOST' });
});

it('completes queued calls under a single lock during shutdown', async () => {
  const service = await startReplica(Service, server.options());
  const started = new Deferred<null>();
  const order = service.locked(async () => {
    started.resolve(null);
    await untilAborted(heldLock().signal);
    return orderOf((work) => service.locked(work));
  });
  await started.promise;
  await closeReplicas();
  expect(await order).toBe('aabbcc');
});

it.each(['one lock', 'both locks'])('shuts down despite a lock-order inversion under %s', async (held) => {
  const service = await startReplica(Service, server.options());
  const hasOther = new Deferred<null>();
  const invert = (): Promise<unknown> =>
    Promise.all([
      service.locked(() => hasOther.promise.then(() => service.underOther(() => 'ran'))),
      service.underOther(() => {
        hasOther.resolve(null);
        return service.locked(() => 'ran');
      }),
    ]);
  const outcome = Promise.allSettled([service.locked(held === 'one lock' ? invert : () => service.underOther(invert))]);
  await hasOther.promise;
  await nextTurn();
  await closeReplicas();
  expect(await outcome).toMatchObject([{ reason: { code: 'SHUTTING_DOWN' } }]);
  expect([await store.holder('l'), await store.holder('m')]).toEqual([null, null]);
});

it('runs the methods of a leader side by side, and their locked calls one at a time', async () => {
  const leader = await untilLeading(await startReplica(Leader, server.options()));
  const locked = (work: () => unknown): Promise<unknown> => leader.leading(() => leader.locked(work));
  expect(await orderOf((work) => leader.leading(work))).toBe('abcabc');
  expect(await orderOf((work) => locked(() => locked(work)))).toBe('aabbcc');
});

it('does not lead right after a suspension, and is elected again', async () => {
  const leader = await untilLeading(await startReplica(Leader, server.options()));
  shiftWallClock(60_000);
  expect(await leader.leading(() => 'ran')).toBeUndefined();
  await untilLeading(leader);
});
