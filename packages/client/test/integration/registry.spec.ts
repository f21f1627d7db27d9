import { beforeEach, expect, it, jest } from '@jest/globals';
import { Global, Module } from '@nestjs/common';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { Test } from '@nestjs/testing';
import { Deferred } from '../../../../src/shared/lib/deferred.js';
import { RaftdbClient } from '../../src/index.js';
import type { ClientOptions, Discovery } from '../../src/index.js';
import { RaftdbModule, serviceInstance } from '../../src/nestjs/index.js';
import type { ListenAddress, ServiceInstanceOptions } from '../../src/nestjs/index.js';
import { connect } from '../support/clients.js';
import { holdClock, shiftWallClock } from '../support/clock.js';
import { optionsThrough, optionsWithFullStore, optionsWithOutage } from '../support/in-memory-server.js';
import { server, store, useTestStore } from '../support/test-store.js';
import { pause } from '../support/waiting.js';

let web: Discovery;

useTestStore();

beforeEach(async () => {
  web = await store.discover('services/web');
});

/** The next list that has so many instances. */
function next(count: number): Promise<unknown> {
  return new Promise((resolve) => {
    web.onChange((instances) => {
      if (instances.length === count) {
        resolve(instances);
      }
    });
  });
}

it('lists the instances of one service, picks each in turn, and drops those that leave', async () => {
  expect(web.pick()).toBeUndefined();
  const other = connect(server.options());
  const controller = new AbortController();
  const listed = next(3);
  await store.register('services/web2', 0);
  await store.register('services/web/v2', 0);
  const c = await store.register('services/web', 3, { id: 'c', ttl: '1h' });
  await other.register('services/web/', 2, { id: 'b', ttl: '1h' });
  await store.namespace('services/').register('web', 1, { id: 'a', ttl: '1h', signal: controller.signal });
  expect(await listed).toEqual(['a', 'b', 'c'].map((id, index) => ({ id, value: index + 1 })));
  expect([1, 2, 3].map(() => web.pick()?.id).sort()).toEqual(['a', 'b', 'c']);
  expect([c.key, c.status.state]).toEqual(['services/web/c', 'active']);

  await c.deregister();
  await other.close();
  expect([await store.get(c.key), await store.get('services/web/b'), c.status.state]).toEqual([
    undefined,
    undefined,
    'closed',
  ]);
  const empty = next(0);
  controller.abort();
  await empty;
});

it.each<[string, (key: string) => Promise<unknown>]>([
  ['a pause beyond its ttl', () => server.skip(60_000)],
  ['the deletion of its key', (key) => store.delete(key)],
  [
    'the revocation of its lease',
    async (key) => store.request('DELETE', `/lease/${(await store.getItem(key))?.lease}`),
  ],
])('lists an instance again after %s', async (_name, disturb) => {
  const listed = next(1);
  const { key } = await store.register('services/web', 1, { id: 'a', ttl: '30s' });
  await listed;
  const back = next(0).then(() => next(1));
  await disturb(key);
  expect(await back).toEqual([{ id: 'a', value: 1 }]);
});

it.each([
  ['an outage', optionsWithOutage, 'NO_LEADER'],
  ['a full store', optionsWithFullStore, 'STORAGE_FULL'],
])('reports %s that keeps an instance from the list, and outlasts it', async (_name, optionsWith, code) => {
  let isFaulty = false;
  const client = connect(optionsWith(server, () => isFaulty));
  const failed = new Deferred<null>();
  const onError = (error: unknown): void => {
    if ((error as { code: string }).code === code) {
      failed.resolve(null);
    }
  };
  const registration = await client.register('services/web', 1, { ttl: '30s', onError });
  isFaulty = true;
  await Promise.all([next(0), server.skip(60_000), failed.promise]);
  expect(client.backgroundStatus()).toMatchObject([
    { kind: 'registration', name: registration.key, state: 'retrying' },
  ]);
  isFaulty = false;
  await next(1);
});

it('leaves the key to a successor with the same id, also after a lost lease', async () => {
  const leaseOf = async () => (await store.getItem('services/web/a'))?.lease;
  const checked = new Deferred<null>();
  const paths: string[] = [];
  const client = connect(
    optionsThrough(server, ({ path }, send) => {
      const sinceSecondLease = paths.filter((each) => each === '/lease').length === 2 && paths.at(-1) !== '/lease';
      if (paths.push(path) && sinceSecondLease && path.includes('meta=true')) {
        checked.resolve(null);
      }
      return send();
    }),
  );
  const first = await client.register('services/web', 1, { id: 'a', ttl: '30s' });
  const lease = await leaseOf();
  await store.register('services/web', 2, { id: 'a', ttl: '1h' });
  await store.request('DELETE', `/lease/${lease}`);
  await checked.promise;
  await first.deregister();
  expect(await store.get('services/web/a')).toBe(2);
});

it('attaches its key to the lease again after a plain put, with the edited value', async () => {
  const { key } = await store.register('services/web', 1, { ttl: '1m' });
  const { lease } = (await store.getItem(key)) ?? {};
  await store.put(key, 2);
  await pause(21_000);
  expect(await store.getItem(key)).toMatchObject({ value: 2, lease });
});

it.each(['deregister', 'close'])('removes a key that a plain put has just made permanent, at %s()', async (method) => {
  const client = connect(server.options());
  const registration = await client.register('services/web', 1, { ttl: '1h' });
  await store.put(registration.key, 2);
  await (method === 'close' ? client.close() : registration.deregister());
  expect(await store.get(registration.key)).toBeUndefined();
});

it('changes its value, and lists the last accepted one again', async () => {
  const registration = await store.register('services/web', 1, { id: 'a', ttl: '1m' });
  const { key } = registration;
  await Promise.all([registration.setValue(2), registration.setValue(3)]);
  await expect(registration.setValue(new Map())).rejects.toThrow(TypeError);
  expect(await store.getItem(key)).toMatchObject({ value: 3, lease: expect.any(String) });
  await store.delete(key);
  await pause(21_000);
  expect(await store.get(key)).toBe(3);
  await store.register('services/web', 4, { id: 'a', ttl: '1h' });
  await expect(registration.setValue(5)).rejects.toMatchObject({ code: 'CONDITION_FAILED' });
  expect(await store.get(key)).toBe(4);
});

it('changes its value just after its lease was revoked', async () => {
  const registration = await store.register('services/web', 1, { ttl: '1h' });
  await store.request('DELETE', `/lease/${(await store.getItem(registration.key))?.lease}`);
  await registration.setValue(2);
  expect(await store.get(registration.key)).toBe(2);
});

it('knows its key after a write with an unknown outcome, whose lease it has lost since', async () => {
  let isLossy = false;
  const options = optionsThrough(server, async ({ method }, send) => {
    const response = await send();
    if (isLossy && method === 'PUT') {
      isLossy = false;
      shiftWallClock(3_600_000);
      throw new Error('connection reset');
    }
    return response;
  });
  const registration = await connect(options).register('services/web', 1, { ttl: '1h' });
  isLossy = true;
  shiftWallClock(3_600_000);
  await expect(registration.setValue(2)).rejects.toMatchObject({ mayHaveHappened: true });
  await registration.setValue(3);
  expect(await store.get(registration.key)).toBe(3);
});

it('rejects if the first attempt fails, and leaves nothing behind', async () => {
  const client = connect(server.options());
  await expect(client.register('services/web', new Map())).rejects.toThrow(TypeError);
  await expect(client.register('services/web', 1, { id: 'a/b' })).rejects.toThrow('without a slash');
  await expect(client.register('services/web', 1, { ttl: '10' })).rejects.toThrow('with a unit');
  expect(client.backgroundStatus()).toEqual([]);
  await client.close();
  expect(await store.request('GET', '/lease')).toMatchObject({ leases: [] });
});

function moduleWith(
  client: ClientOptions,
  options: Partial<ServiceInstanceOptions>,
  imports: (new () => object)[] = [],
) {
  const providers = [serviceInstance({ service: 'services/web', value: 1, ttl: '1h', drainDelayMs: 0, ...options })];
  return Test.createTestingModule({ imports: [...imports, RaftdbModule.forRoot(client)], providers });
}

it.each([false, true])(
  'lists an application from its listening until before all shutdown hooks (Nest 10: %s)',
  async (isNest10) => {
    const counts: number[] = [];
    class Counting {
      async onModuleDestroy(): Promise<void> {
        counts.push(await store.count('services/'));
      }
    }
    @Global()
    @Module({})
    class Shared extends Counting {}
    @Module({})
    class Feature extends Counting {}
    const value = jest.fn((address: ListenAddress) => `http://127.0.0.1:${address?.port}`);
    const module = await moduleWith(server.options(), { value }, [Shared, Feature]).compile();
    const app = await holdClock(module.createNestApplication(new FastifyAdapter()).init());
    expect([await store.count('services/'), value.mock.calls]).toEqual([0, []]);
    const [instances] = await Promise.all([next(1), holdClock(app.listen(0, '127.0.0.1'))]);
    expect(instances).toMatchObject([{ value: await app.getUrl() }]);
    if (isNest10) {
      const order = app as unknown as { getModulesToTriggerHooksOn(): unknown[] };
      const reversed = [...order.getModulesToTriggerHooksOn()].reverse();
      jest.spyOn(order, 'getModulesToTriggerHooksOn').mockReturnValue(reversed);
    }
    await app.close();
    expect(counts).toEqual([0, 0]);
  },
);

it('starts an application during an outage, and lists it afterwards', async () => {
  let isDown = true;
  const failed = new Deferred<unknown>();
  const options = optionsWithOutage(server, () => isDown);
  const app = await (await moduleWith(options, { onError: failed.resolve }).compile()).init();
  expect(await failed.promise).toMatchObject({ code: 'NO_LEADER' });
  isDown = false;
  await next(1);
  isDown = true;
  await app.close();
});

it('starts and stops with a mocked client, and without ever listening', async () => {
  const mocked = await moduleWith(server.options(), {}).overrideProvider(RaftdbClient).useValue({}).compile();
  await (await mocked.init()).close();
  const module = await moduleWith(server.options(), {}).compile();
  await (await holdClock(module.createNestApplication(new FastifyAdapter()).init())).close();
  expect(await store.request('GET', '/lease')).toMatchObject({ leases: [] });
});
