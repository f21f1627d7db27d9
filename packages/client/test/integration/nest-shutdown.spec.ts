import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { Global, Inject, Module } from '@nestjs/common';
import type { OnApplicationShutdown } from '@nestjs/common';
import { Test } from '@nestjs/testing';
import { RaftdbClient } from '../../src/index.js';
import { RaftdbModule } from '../../src/nestjs/index.js';
import type { TestServer } from '../../src/testing/test-server.js';
import { startTestServer } from '../support/in-memory-server.js';

let server: TestServer;

beforeAll(async () => {
  server = await startTestServer();
});

afterAll(() => server.stop());

/** The private method by which Nest orders lifecycle hooks. */
interface HookOrder {
  getModulesToTriggerHooksOn(): unknown[];
}

it.each([
  ['in the reverse order of startup, as Nest 11 and later do', false],
  ['in the order of startup, as Nest 10 does', true],
])('closes the client after all other shutdown hooks if they run %s', async (_order, isNest10) => {
  const events: string[] = [];
  abstract class Writing implements OnApplicationShutdown {
    @Inject(RaftdbClient) private readonly store!: RaftdbClient;

    async onApplicationShutdown(): Promise<void> {
      events.push(await this.store.put('stopped', true).then(() => 'written', String));
    }
  }
  @Global()
  @Module({})
  class Earlier extends Writing {}
  @Global()
  @Module({})
  class Later extends Writing {}
  @Module({})
  class Feature extends Writing {}
  @Module({ imports: [Earlier, RaftdbModule.forRoot(server.options()), Later, Feature] })
  class Root extends Writing {}

  const app = await (await Test.createTestingModule({ imports: [Root] }).compile()).init();
  const store = app.get(RaftdbClient);
  const close = store.close.bind(store);
  jest.spyOn(store, 'close').mockImplementation(async () => {
    await close();
    events.push('closed');
  });
  if (isNest10) {
    const order = app as unknown as HookOrder;
    const reversed = [...order.getModulesToTriggerHooksOn()].reverse();
    jest.spyOn(order, 'getModulesToTriggerHooksOn').mockReturnValue(reversed);
  }
  await app.close();
  expect(events).toEqual(['written', 'written', 'written', 'written', 'closed']);
});
