import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { Controller, Injectable, Logger, Post, Scope } from '@nestjs/common';
import type { Provider, Type } from '@nestjs/common';
import { Cron } from '@nestjs/schedule';
import { Test } from '@nestjs/testing';
import type { TestingModule } from '@nestjs/testing';
import { until } from '../../../../test/support/eventually.js';
import { listJobs, RaftdbClient } from '../../src/index.js';
import type { HeldLock, JobRun } from '../../src/index.js';
import { heldLock, Job, LeaderOnly, RaftdbModule, WithLock } from '../../src/nestjs/index.js';
import type { TestServer } from '../../src/testing/test-server.js';
import { startVirtualClock, stopVirtualClock } from '../support/clock.js';
import { startTestServer } from '../support/in-memory-server.js';
import { pause, untilAborted } from '../support/waiting.js';

const name = 'jobs/report';
const yearly = { cron: '0 0 29 2 *', timeZone: 'UTC', ttl: '1h', retryMs: 0 };
const apps: TestingModule[] = [];

let server: TestServer;
let store: RaftdbClient;

beforeEach(async () => {
  startVirtualClock();
  server = await startTestServer();
  store = new RaftdbClient(server.options());
  await store.put(`${name}/trigger`, true);
});

afterEach(async () => {
  await Promise.allSettled(apps.splice(0).map((app) => app.close()));
  await store.close();
  await server.stop();
  stopVirtualClock();
  jest.restoreAllMocks();
});

async function start(providers: Provider[], client: object = new RaftdbClient(server.options())) {
  const app = await Test.createTestingModule({ imports: [RaftdbModule.forRoot('unused')], providers })
    .overrideProvider(RaftdbClient)
    .useValue(client)
    .compile();
  apps.push(app);
  app.useLogger(false);
  return app.init();
}

const lastRun = async () => (await listJobs(store))[0]?.run;
const untilStatus = (status: string) => until(async () => (await lastRun())?.status === status);

it('calls the method with its lock and its run, and logs each failed attempt once', async () => {
  const logged = jest.spyOn(Logger.prototype, 'error');
  @Injectable()
  class Reports {
    readonly runs: JobRun[] = [];

    @Job(name, yearly)
    async send(held: HeldLock, run: JobRun): Promise<void> {
      this.runs.push(run);
      if (run.attempt === 1) {
        throw new Error('No paper.');
      }
      await this.save(held);
    }

    @WithLock(name)
    async save(held: HeldLock): Promise<void> {
      await heldLock().put('report', held === heldLock());
    }
  }
  const app = await start([Reports, { provide: 'alias', useExisting: Reports }]);
  await untilStatus('succeeded');
  expect(app.get(Reports).runs).toMatchObject([{ attempt: 1, manual: true }, { attempt: 2 }]);
  expect(await store.get('report')).toBe(true);
  expect(logged.mock.calls.map(([message]) => message as string)).toEqual([
    expect.stringMatching(/^Attempt 1 of jobs\/report \(Reports\.send\), due at .*Z, failed: No paper\.$/),
  ]);
});

it('counts an error that a shutdown hook causes as an interruption, and waits for the method', async () => {
  const pool = new AbortController();
  @Injectable()
  class Reports {
    @Job(name, { ...yearly, attempts: 1 })
    async send(): Promise<void> {
      await untilAborted(pool.signal);
      throw new Error('The pool has ended.');
    }

    async onModuleDestroy(): Promise<void> {
      pool.abort();
      await pause(1000);
    }
  }
  const app = await start([Reports]);
  await untilStatus('running');
  await app.close();
  expect([await lastRun(), await store.holder(name)]).toMatchObject([{ status: 'interrupted', error: null }, null]);
});

it('shuts down while the method waits for another lock', async () => {
  void store.elect('locks/other', ({ signal }) => untilAborted(signal));
  await until(async () => (await store.holder('locks/other')) !== null);
  @Injectable()
  class Reports {
    @Job(name, yearly)
    send(): Promise<void> {
      return this.other();
    }

    @WithLock('locks/other')
    other(): Promise<void> {
      return Promise.resolve();
    }
  }
  const app = await start([Reports]);
  await untilStatus('running');
  await app.close();
  expect(await lastRun()).toMatchObject({ status: 'interrupted' });
});

it('finds an inherited method that another decorator has replaced', async () => {
  const Traced: MethodDecorator = (_target, _key, descriptor: PropertyDescriptor) => {
    descriptor.value = (held: HeldLock) => held.put('traced', true);
  };
  class Base {
    @Traced
    @Job(name, yearly)
    send(): void {
      throw new Error('replaced');
    }
  }
  await start([class Reports extends Base {}]);
  await untilStatus('succeeded');
  expect(await store.get('traced')).toBe(true);
});

it('schedules nothing with a mocked client, and leaves the method as it is', async () => {
  const send = jest.fn();
  const type = jobWith(Job(name, yearly));
  Object.assign(type.prototype as object, { send });
  const app = await start([type], {});
  await pause(3000);
  expect([Reflect.get(app.get<object>(type), 'send'), send.mock.calls]).toEqual([send, []]);
});

it('refuses a static method', () => {
  expect(() => {
    Job(name, yearly)(jobWith(), 'send', {});
  }).toThrow('Reports.send has @Job, so it must not be static.');
});

function jobWith(...decorators: unknown[]): Type {
  class Reports {
    send(): Promise<void> {
      return Promise.resolve();
    }
  }
  const descriptor = Object.getOwnPropertyDescriptor(Reports.prototype, 'send');
  const decorated = Reflect.decorate(decorators as MethodDecorator[], Reports.prototype, 'send', descriptor);
  Object.defineProperty(Reports.prototype, 'send', decorated);
  return Reports;
}

function withClass(decorator: ClassDecorator, type: Type): Type {
  decorator(type);
  return type;
}

const other = Job('jobs/other', yearly);

it.each([
  ['a second job of that name', () => jobWith(Job(name, yearly)), /Reports.send and Reports.send both declare/],
  ['an invalid schedule', () => jobWith(Job('jobs/x', { ...yearly, cron: '61 * * * *' })), /"jobs\/x".*minute: 61/],
  ['an unknown time zone', () => jobWith(Job('jobs/x', { ...yearly, timeZone: 'CEST' })), /"jobs\/x".*"CEST"/],
  ['@Cron', () => jobWith(Cron('0 2 * * *'), other), /Reports.send combines @Job with @Cron/],
  ['@WithLock above it', () => jobWith(WithLock('locks/a'), other), /with @WithLock/],
  ['@WithLock below it', () => jobWith(other, WithLock('locks/a')), /with @WithLock/],
  ['@LeaderOnly', () => jobWith(other, LeaderOnly('locks/a')), /@LeaderOnly/],
  ['a route', () => withClass(Controller(), jobWith(Post(), other)), /with a route/],
  ['a request scope', () => withClass(Injectable({ scope: Scope.REQUEST }), jobWith(other)), /singleton/],
  ['a transient scope', () => withClass(Injectable({ scope: Scope.TRANSIENT }), jobWith(other)), /singleton/],
])('refuses to start with %s, and runs no job', async (_what, typeOf, message) => {
  await expect(start([jobWith(Job(name, yearly)), typeOf()])).rejects.toThrow(message);
  await pause(3000);
  expect(await listJobs(store)).toEqual([]);
});
