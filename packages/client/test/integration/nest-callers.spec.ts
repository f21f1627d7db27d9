import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { Controller, Post } from '@nestjs/common';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { Cron, ScheduleModule, SchedulerRegistry } from '@nestjs/schedule';
import { Test } from '@nestjs/testing';
import { Deferred } from '../../../../src/shared/lib/deferred.js';
import { RaftdbClient } from '../../src/index.js';
import type { RaftdbError } from '../../src/index.js';
import type { Coordination } from '../../src/nestjs/coordination.js';
import { LeaderOnly, RaftdbModule, scheduled, WithLock } from '../../src/nestjs/index.js';
import { COORDINATION } from '../../src/nestjs/metadata.js';
import type { AsyncMethodDecorator } from '../../src/nestjs/wrap-method.js';
import type { TestServer } from '../../src/testing/test-server.js';
import { holdClock, startVirtualClock, stopVirtualClock } from '../support/clock.js';
import { optionsWithOutage, startTestServer } from '../support/in-memory-server.js';

const ttl = '1d';
const lock = WithLock('job', { ttl });
const oncePer = WithLock('job', { ttl, oncePer: '24h' });
const leader = LeaderOnly('leader', { ttl });
const leaderAndLock: AsyncMethodDecorator = (...method) => {
  lock(...method);
  leader(...method);
};
const decorators = { lock, oncePer, leader, leaderAndLock };

let server: TestServer;
let store: RaftdbClient;
let app: NestFastifyApplication;
let job: { run(): Promise<string> };
/** The runs of the job, and the errors that were logged. */
let events: string[];
let warnings: string[];
let startupWarnings: string[];
/** Sees each request for a lock. @returns Whether the store is unavailable for it. */
let isDown: (path: string) => boolean;

/** Each returns what the caller learns. */
const callers = {
  scheduler: () => tick('run'),
  'dynamic job': () => scheduled(job, 'run')().then(() => ''),
  route: async () => String((await app.inject({ method: 'POST', url: '/' })).statusCode),
  method: () => job.run().then(String, (error: unknown) => (error as RaftdbError).code),
  'scheduled method': () => tick('delegate'),
};

beforeAll(async () => {
  server = await startTestServer();
});

afterAll(() => server.stop());

beforeEach(() => {
  startVirtualClock();
  store = new RaftdbClient(server.options());
  [events, warnings, isDown] = [[], [], () => false];
});

afterEach(async () => {
  await app.close();
  await store.delete('job.done/Job.run');
  await store.close();
  stopVirtualClock();
});

async function start(Decorator: AsyncMethodDecorator, { isSchedulerFirst = true } = {}): Promise<void> {
  const onDemand = { disabled: true, waitForCompletion: true };
  @Controller()
  class Job {
    @Post()
    @Cron('0 2 * * *', { name: 'run', ...onDemand })
    @Decorator
    run(): Promise<string> {
      events.push('ran');
      return Promise.resolve('result');
    }

    @Cron('0 2 * * *', { name: 'delegate', ...onDemand })
    async delegate(): Promise<void> {
      await this.run();
      events.push('continued');
    }
  }
  const options = optionsWithOutage(server, ({ path }) => path.startsWith('/lock/') && isDown(path));
  const imports = [ScheduleModule.forRoot(), RaftdbModule.forRoot({ ...options, timeoutMs: 1000 })];
  const root = Test.createTestingModule({
    imports: isSchedulerFirst ? imports : imports.reverse(),
    controllers: [Job],
  });
  app = (await holdClock(root.compile())).createNestApplication(new FastifyAdapter());
  app.useLogger({
    log: () => undefined,
    warn: (line: string) => warnings.push(line),
    error: (error: RaftdbError | string) => events.push(`logged ${typeof error === 'string' ? error : error.code}`),
  });
  await app.init();
  await holdClock(Promise.resolve(app.getHttpAdapter().getInstance().ready()));
  job = app.get(Job);
  startupWarnings = warnings.splice(0);
}

async function tick(name: string): Promise<string> {
  await app.get(SchedulerRegistry).getCronJob(name).fireOnTick();
  return '';
}

async function outcomeOf(caller: keyof typeof callers): Promise<string> {
  const learned = await callers[caller]();
  return [...events, learned].join(' ').trim();
}

/** The outage lasts until the application has warned of it. */
function startOutage(): void {
  isDown = (path) => path.startsWith('/lock/job') && warnings.length === 0;
}

describe.each(['lock', 'oncePer', 'leaderAndLock'] as const)('a job with %s', (kind) => {
  describe.each([
    ['scheduler', 'ran', kind === 'oncePer' ? 'ran' : '', ''],
    ['dynamic job', 'ran', kind === 'oncePer' ? 'ran' : '', ''],
    ['route', 'ran 201', '503', '503'],
    ['method', 'ran result', 'NO_LEADER', 'SHUTTING_DOWN'],
    ['scheduled method', 'ran continued', 'logged NO_LEADER', ''],
  ] as const)('called by a %s', (caller, normally, inOutage, atShutdown) => {
    beforeEach(() => start(decorators[kind]));

    it(`gives "${normally}" in normal operation`, async () => {
      expect(await outcomeOf(caller)).toBe(normally);
      expect(warnings).toEqual([]);
    });

    it(`gives "${inOutage}" in an outage`, async () => {
      startOutage();
      expect(await outcomeOf(caller)).toBe(inOutage);
    });

    it(`gives "${atShutdown}" if it is waiting at shutdown`, async () => {
      const requested = new Deferred<void>();
      isDown = () => {
        requested.resolve();
        return false;
      };
      await store.lock('job', { ttl }, async () => {
        const outcome = outcomeOf(caller);
        await requested.promise;
        await app.close();
        expect(await outcome).toBe(atShutdown);
      });
    });
  });
});

describe.each([
  ['scheduler', 'ran', ''],
  ['dynamic job', 'ran', ''],
  ['route', 'ran 201', '201'],
  ['method', 'ran result', 'undefined'],
  ['scheduled method', 'ran continued', 'continued'],
] as const)('a job with only @LeaderOnly, called by a %s', (caller, onLeader, elsewhere) => {
  it(`gives "${onLeader}" on the leader`, async () => {
    await start(leader);
    expect(await outcomeOf(caller)).toBe(onLeader);
  });

  it(`gives "${elsewhere}" if an outage prevents its election`, async () => {
    isDown = () => true;
    await start(leader);
    expect(await outcomeOf(caller)).toBe(elsewhere);
  });

  it(`gives "${elsewhere}" once it has resigned for shutdown`, async () => {
    await start(leader);
    await app.get<Coordination>(COORDINATION).beforeApplicationShutdown();
    expect(await outcomeOf(caller)).toBe(elsewhere);
  });
});

it('recognizes a scheduler that is imported after RaftdbModule', async () => {
  await start(oncePer, { isSchedulerFirst: false });
  startOutage();
  expect(await outcomeOf('scheduler')).toBe('ran');
});

it.each([
  ['route', 'scheduler', 1],
  ['method', 'scheduled method', 1],
  ['scheduler', 'scheduler', 0],
  ['scheduled method', 'scheduler', 0],
  ['dynamic job', 'scheduler', 0],
  ['route', 'dynamic job', 1],
  ['route', 'route', 0],
] as const)('after a run by a %s, the skipped calls of a %s log %i warnings', async (first, next, count) => {
  await start(oncePer);
  for (const caller of [first, next, next]) {
    await callers[caller]();
  }
  expect(events.filter((event) => event === 'ran')).toHaveLength(1);
  expect(warnings).toEqual(Array(count).fill(expect.stringMatching(/Job\.run is skipped.* manual run at \d{4}-/)));
});

it('passes its arguments to a dynamic job, and logs its error instead of rejecting', async () => {
  class Reports {
    callbackFor(tenant: string, isUrgent: boolean): () => Promise<void> {
      return scheduled(this, 'send', isUrgent ? 1 : 7, tenant);
    }

    send(days: number, tenant: string): Promise<void> {
      return Promise.reject(new Error(`${tenant}, ${days}`));
    }
  }
  await start(lock);
  await new Reports().callbackFor('acme', false)();
  expect(events).toEqual(['logged Reports.send failed: acme, 7']);
});

it.each([
  ['leader', 1],
  ['leaderAndLock', 1],
  ['lock', 0],
  ['oncePer', 0],
] as const)('a route with %s causes %i warnings at startup', async (kind, count) => {
  await start(decorators[kind]);
  expect(startupWarnings).toEqual(Array(count).fill(expect.stringContaining('Job.run is a route with @LeaderOnly')));
});
