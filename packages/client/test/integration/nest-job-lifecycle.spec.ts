import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { Injectable, Logger, Module } from '@nestjs/common';
import type { Provider, Type } from '@nestjs/common';
import { LazyModuleLoader } from '@nestjs/core';
import { Test } from '@nestjs/testing';
import type { TestingModule } from '@nestjs/testing';
import { until } from '../../../../test/support/eventually.js';
import { listJobs, RaftdbClient } from '../../src/index.js';
import type { ClientOptions, JobOptions, JobWork } from '../../src/index.js';
import { Job, RaftdbModule, serviceInstance } from '../../src/nestjs/index.js';
import { server, store, useTestStore } from '../support/test-store.js';
import { pause, untilAborted } from '../support/waiting.js';

const name = 'jobs/report';
const yearly = { cron: '0 0 29 2 *', timeZone: 'UTC', ttl: '1h', attempts: 1 };
const apps: TestingModule[] = [];

afterEach(() => Promise.all(apps.splice(0).map((app) => app.close())));
useTestStore();
beforeEach(() => store.put(`${name}/trigger`, true));

async function start(providers: Provider[], options: Partial<ClientOptions> = {}) {
  const imports = [RaftdbModule.forRoot({ ...server.options(), ...options })];
  const app = await Test.createTestingModule({ imports, providers }).compile();
  apps.push(app);
  app.useLogger(false);
  return app.init();
}

function decorated(work: JobWork, options: Partial<JobOptions> = {}): Type {
  @Injectable()
  class Reports {
    @Job(name, { ...yearly, ...options })
    send(...args: Parameters<JobWork>): unknown {
      return work(...args);
    }
  }
  return Reports;
}

const scheduled = (work: JobWork): Provider => ({
  provide: 'scheduled',
  inject: [RaftdbClient],
  useFactory: (client: RaftdbClient) => void client.schedule(name, yearly, work),
});

const lastRun = async () => (await listJobs(store))[0]?.run;
/** The record already says `running` before the work is called. */
const untilCalled = (work: jest.Mock<JobWork>) => until(() => work.mock.calls.length > 0);

it.each([
  ['@Job', decorated],
  ['schedule()', scheduled],
])(
  'lets a job of %s finish its step before other modules are destroyed, and costs it no attempt',
  async (_how, provide) => {
    const events: string[] = [];
    const work = jest.fn<JobWork>(async ({ signal }) => {
      await untilAborted(signal);
      await pause(4000);
      events.push('step');
      signal.throwIfAborted();
    });
    const app = await start([
      provide(work),
      { provide: 'pool', useValue: { onModuleDestroy: () => events.push('pool') } },
    ]);
    await untilCalled(work);
    await app.close();
    expect([events, (await lastRun())?.status]).toEqual([['step', 'pool'], 'interrupted']);
  },
);

it('deregisters at once, and destroys the other modules after five seconds, while a job goes on', async () => {
  const pool = new AbortController();
  const work = jest.fn<JobWork>(() => untilAborted(pool.signal));
  const app = await start([
    scheduled(work),
    serviceInstance({ service: 'web', value: 1 }),
    { provide: 'pool', useValue: { onApplicationShutdown: pool.abort.bind(pool) } },
  ]);
  await untilCalled(work);
  await until(async () => (await store.count('web/')) === 1);
  const closed = app.close();
  await pause(4000);
  expect([await store.count('web/'), pool.signal.aborted]).toEqual([0, false]);
  await pause(2000);
  expect(pool.signal.aborted).toBe(true);
  await closed;
});

it.each([
  [{ disabled: true }, {}],
  [{}, { jobs: false }],
])('runs no job with the options %j and those of the module %j', async (options, own) => {
  const app = await start([decorated(() => undefined, options)], own);
  await pause(3000);
  expect([await listJobs(store), app.get(RaftdbClient).backgroundStatus()]).toEqual([[], []]);
});

it('logs a run that has missed its deadline', async () => {
  const warnings = jest.spyOn(Logger.prototype, 'warn');
  await store.putMany({ [`${name}/job`]: { nextDueAt: '2020-02-29T00:00:00Z' } });
  await start([decorated(() => undefined, { deadlineMs: 1 })]);
  await until(() => warnings.mock.calls.length > 0);
  expect(warnings.mock.calls).toEqual([[expect.stringMatching(/^The run of jobs\/report .* was missed/)]]);
});

it('warns once of a job in a lazy module', async () => {
  const warnings = jest.spyOn(Logger.prototype, 'warn');
  @Module({ providers: [decorated(() => undefined)] })
  class Lazy {}
  const loader = (await start([])).get(LazyModuleLoader);
  await loader.load(() => Lazy);
  await loader.load(() => Lazy);
  expect(warnings.mock.calls).toEqual([[expect.stringMatching(/^Reports\.send is never called: .* lazy module/)]]);
});
