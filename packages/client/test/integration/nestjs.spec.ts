import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it, jest } from '@jest/globals';
import { Injectable, Module, Scope } from '@nestjs/common';
import type { DynamicModule, INestApplicationContext, Type } from '@nestjs/common';
import { ConfigModule, ConfigService } from '@nestjs/config';
import { NestFactory } from '@nestjs/core';
import { Cron, Interval, ScheduleModule } from '@nestjs/schedule';
import { HealthCheckService, TerminusModule } from '@nestjs/terminus';
import { z } from 'zod';
import { Deferred } from '../../../../src/shared/lib/deferred.js';
import { RaftdbClient } from '../../src/index.js';
import type { ClientOptions, WatchEvent } from '../../src/index.js';
import {
  heldLock,
  LeaderOnly,
  LiveConfig,
  OnKeyChange,
  RaftdbHealth,
  RaftdbModule,
  storedConfig,
  WithLock,
} from '../../src/nestjs/index.js';
import type { KeyChange } from '../../src/nestjs/index.js';
import type { TestServer } from '../../src/testing/test-server.js';
import { startVirtualClock, stopVirtualClock } from '../support/clock.js';
import { optionsThrough, startTestServer } from '../support/in-memory-server.js';
import { ManualScheduler, tick } from '../support/scheduler.js';

let server: TestServer;
let store: RaftdbClient;
let folder: string;
let apps: INestApplicationContext[] = [];

beforeAll(async () => {
  server = await startTestServer();
  folder = mkdtempSync(join(tmpdir(), 'raftdb-nest-'));
});

beforeEach(() => {
  startVirtualClock();
  store = new RaftdbClient(server.options());
});

afterEach(async () => {
  await Promise.all(apps.map((app) => app.close()));
  apps = [];
  await store.close();
  stopVirtualClock();
});

afterAll(async () => {
  await server.stop();
  rmSync(folder, { recursive: true });
});

/** Options of a client that reaches nobody. */
const nowhere: ClientOptions = {
  endpoints: 'http://localhost',
  transport: { send: () => Promise.reject(new Error('no way')), close: () => undefined },
};

const quiet = { logger: false, abortOnError: false } as const;

/** An application as each copy of a service has it. */
async function start(
  providers: DynamicModule['providers'],
  imports: DynamicModule['imports'] = [],
  options: ClientOptions = server.options(),
): Promise<INestApplicationContext> {
  @Module({})
  class AppModule {}
  const raftdb = RaftdbModule.forRoot(options);
  const app = await NestFactory.createApplicationContext(
    { module: AppModule, imports: [raftdb, ...imports], providers: providers ?? [] },
    // oxlint-disable-next-line typescript/no-unsafe-class-instance-assignment -- Nest reads a plain object
    quiet,
  );
  apps.push(app);
  return app;
}

/** Starts copies of one class, and returns them. */
async function copies<Service>(
  service: Type<Service>,
  count: number,
  imports: DynamicModule['imports'] = [],
): Promise<Service[]> {
  const started = await Promise.all(Array.from({ length: count }, () => start([service], imports)));
  return started.map((app) => app.get(service));
}

it('runs a method with a lock in one application at a time', async () => {
  let inside = 0;
  const seen: number[] = [];
  @Injectable()
  class Reports {
    @WithLock((name: string) => `locks/${name}`)
    async write(_name: string, value: number): Promise<number> {
      inside += 1;
      seen.push(inside);
      await heldLock().put('report', value);
      inside -= 1;
      return value;
    }

    // @ts-expect-error It would return a Promise where its type says a number.
    @WithLock('locks/count')
    count(): number {
      return seen.length;
    }
  }
  const found = await copies(Reports, 3);
  expect(await Promise.all(found.map((each, place) => each.write('report', place)))).toEqual([0, 1, 2]);
  expect(seen).toEqual([1, 1, 1]);
  expect(() => heldLock()).toThrow(/WithLock/);
  await expect(new Reports().write('report', 1)).rejects.toThrow(/imports RaftdbModule/);
});

it('runs a job once in a time, and again where it has failed', async () => {
  const runs: string[] = [];
  let other: Nightly | null = null;
  let skipped: unknown = 'not asked';
  @Injectable()
  class Nightly {
    @WithLock('locks/nightly', { oncePer: '24h' })
    run(name: string): Promise<string> {
      runs.push(name);
      return name === 'first' ? Promise.reject(new Error('no paper')) : Promise.resolve(name);
    }

    @WithLock('locks/nightly', { oncePer: '24h' })
    tidy(): Promise<string> {
      return Promise.resolve('tidy');
    }

    @WithLock('locks/skipped', { ifTaken: 'skip' })
    async skip(): Promise<string> {
      skipped = await other?.skip();
      return 'first';
    }
  }
  const [one, two] = (await copies(Nightly, 2)) as [Nightly, Nightly];
  await expect(one.run('first')).rejects.toThrow('no paper');
  expect(await Promise.all([two.run('second'), one.run('third')])).toContain(undefined);
  expect(runs).toHaveLength(2);
  expect([await one.tidy(), await two.tidy()]).toEqual(['tidy', undefined]);
  await store.delete('locks/nightly.done/Nightly.tidy');
  expect(await two.tidy()).toBe('tidy');
  // A schedule is not exact.
  await server.skip(24 * 3_600_000 - 1000);
  expect(await one.run('next day')).toBe('next day');
  expect(await two.run('next day')).toBeUndefined();
  expect(() => WithLock('locks/a', { oncePer: '3 hours' })).toThrow(/oncePer must be a duration with a unit/);
  expect(() => LeaderOnly('locks/a', { ttl: '30' })).toThrow(/ttl must be a duration with a unit/);
  other = two;
  expect([await one.skip(), skipped]).toEqual(['first', undefined]);
});

it('does not wait for a lock that a caller holds', async () => {
  const seen: unknown[] = [];
  @Injectable()
  class Nested {
    @WithLock('locks/one')
    async outer(): Promise<void> {
      await this.between();
      await this.between();
    }

    @WithLock('locks/two')
    async between(): Promise<void> {
      await this.inner();
    }

    @WithLock('locks/one', { oncePer: '1h' })
    inner(): Promise<unknown> {
      return Promise.resolve(seen.push(heldLock().name));
    }

    @WithLock('locks/one')
    leaveBehind(): Promise<number> {
      setImmediate(() => {
        void this.late().then(last.resolve);
      });
      return Promise.resolve(heldLock().fence);
    }

    @WithLock('locks/one')
    late(): Promise<number> {
      return Promise.resolve(heldLock().fence);
    }
  }
  const last = new Deferred<number>();
  const [nested] = (await copies(Nested, 1)) as [Nested];
  await nested.outer();
  expect(seen).toEqual(['locks/one']);
  // What a method has left behind takes the lock anew.
  const fence = await nested.leaveBehind();
  expect(await last.promise).toBeGreaterThan(fence);
});

it.each(['above', 'below'])('schedules a job whose lock is %s its time', async (place) => {
  const ran = new Deferred<null>();
  let count = 0;
  const run = (): Promise<void> => {
    count += 1;
    expect(heldLock().name).toBe(`locks/${place}`);
    ran.resolve(null);
    return Promise.resolve();
  };
  @Injectable()
  class Above {
    @WithLock('locks/above')
    @Interval(5)
    run(): Promise<void> {
      return run();
    }
  }
  @Injectable()
  class Below {
    @Cron('* * * * * *')
    @WithLock('locks/below', { ifTaken: 'skip' })
    run(): Promise<void> {
      return run();
    }
  }
  await copies(place === 'above' ? Above : Below, 1, [ScheduleModule.forRoot()]);
  await ran.promise;
  expect(count).toBeGreaterThan(0);
});

it('tells of an outage once, and does then what was due', async () => {
  const lines: string[] = [];
  const [isAway, isBack, isDone] = [new Deferred<null>(), new Deferred<null>(), new Deferred<null>()];
  const note =
    (noted?: Deferred<null>) =>
    (line: unknown): void => {
      lines.push(String(line));

      noted?.resolve(null);
    };
  @Injectable()
  class Jobs {
    @Interval(20)
    @WithLock('locks/often', { ifTaken: 'skip' })
    often(): Promise<string> {
      return Promise.resolve('done');
    }

    @WithLock('locks/due', { oncePer: '24h', ifTaken: 'skip' })
    @Interval(20)
    due(): Promise<void> {
      isDone.resolve(null);
      return Promise.resolve();
    }
  }
  let isCut = true;
  const way = optionsThrough(server, (_request, send) =>
    isCut ? Promise.reject(new Error('the cable is cut')) : send(),
  );
  const app = await start([Jobs], [ScheduleModule.forRoot()], { ...way, timeoutMs: 1000 });
  app.useLogger({ log: note(isBack), warn: note(isAway), error: note() });
  await isAway.promise;
  // The application itself hears of the error.
  await expect(app.get(Jobs).often()).rejects.toMatchObject({ code: 'UNREACHABLE' });
  expect(lines).toEqual([expect.stringMatching(/^The store is unavailable.*the cable is cut/)]);
  isCut = false;
  await Promise.all([isBack.promise, isDone.promise]);
  expect(lines[1]).toBe('The store is available again.');
});

it('does a job late after an outage, and the next one at its usual time', async () => {
  @Injectable()
  class Late {
    @Cron('0 2 * * *')
    @WithLock('locks/late', { oncePer: '1h', ifTaken: 'skip' })
    run(): Promise<string> {
      return Promise.resolve('done');
    }
  }
  let isCut = true;
  const way = optionsThrough(server, (_request, send) =>
    isCut ? Promise.reject(new Error('the cable is cut')) : send(),
  );
  const app = await start([Late], [ManualScheduler], { ...way, timeoutMs: 100 });
  const isAway = new Deferred<null>();
  const note = (): void => undefined;
  const warn = (): void => {
    isAway.resolve(null);
  };
  app.useLogger({ log: note, error: note, warn });
  const byTimer = tick(app.get(Late), 'run');
  await isAway.promise;
  isCut = false;
  expect(await byTimer).toBe('done');
  // A mark is there for 54 minutes, and the application looks for the store once a second.
  const mark = await store.getItem('locks/late.done/Late.run');
  expect(mark?.remainingMs).toBeLessThan(54 * 60_000 - 900);
});

it('lets a call end when the application does, and refuses those that wait', async () => {
  const [began, mayEnd] = [new Deferred<null>(), new Deferred<string>()];
  @Injectable()
  class Orders {
    @WithLock('locks/orders')
    pay(): Promise<string> {
      began.resolve(null);
      return mayEnd.promise;
    }
  }
  const app = await start([Orders]);
  const [first] = [app.get(Orders).pay(), await began.promise];
  const second = app.get(Orders).pay();
  const closed = Promise.all([app.close(), app.close()]);
  await expect(second).rejects.toMatchObject({ code: 'SHUTTING_DOWN' });
  mayEnd.resolve('paid');
  expect(await first).toBe('paid');
  await closed;
});

it.each(['waiting', 'waitingOnce', 'leading'] as const)(
  'ends the scheduled call %s quietly when the application shuts down',
  async (method) => {
    const isAsking = new Deferred<null>();
    @Injectable()
    class Jobs {
      @Cron('0 2 * * *')
      @WithLock('locks/taken')
      waiting(): Promise<string> {
        return Promise.resolve('done');
      }

      @Cron('0 2 * * *')
      @WithLock('locks/taken', { oncePer: '1h' })
      waitingOnce(): Promise<string> {
        return Promise.resolve('done');
      }

      @Cron('0 2 * * *')
      @LeaderOnly('locks/jobs')
      leading(): Promise<string> {
        return this.waiting();
      }
    }
    const way = optionsThrough(server, ({ path }, send) => {
      if (path.includes('taken')) {
        isAsking.resolve(null);
      }
      return send();
    });
    await store.lock('locks/taken', {}, async () => {
      const app = await start([Jobs], [ManualScheduler], way);
      const outcome = Promise.allSettled([tick(app.get(Jobs), method)]);
      await isAsking.promise;
      await app.close();
      expect(await outcome).toEqual([{ status: 'fulfilled', value: undefined }]);
    });
  },
);

it('works in the application that leads, and in the next one as soon as that ends', async () => {
  const workers = new Map<object, () => void>();
  @Injectable()
  class Queue {
    @Interval(5)
    @LeaderOnly('locks/queue')
    async work(): Promise<void> {
      expect(heldLock().signal.aborted).toBe(false);
      await this.finish();
    }

    @WithLock('locks/queue')
    finish(): Promise<unknown> {
      return Promise.resolve(workers.get(this)?.());
    }
  }
  const [one, two] = (await copies(Queue, 2, [ScheduleModule.forRoot()])) as [Queue, Queue];
  const worked = (queue: Queue): Promise<Queue> =>
    new Promise((resolve) => {
      workers.set(queue, () => {
        resolve(queue);
      });
    });
  const first = await Promise.race([worked(one), worked(two)]);
  const other = first === one ? two : one;
  const next = worked(other);
  await apps.find((app) => app.get(Queue) === first)?.close();
  expect(await next).toBe(other);
});

it('tells a method of each change, in order', async () => {
  const heard: KeyChange[] = [];
  const last = new Deferred<null>();
  @Injectable()
  class Listener {
    @OnKeyChange('heard/', { initial: true })
    async hear(change: KeyChange): Promise<void> {
      await Promise.resolve();
      heard.push(change);
      if (change.key === 'heard/last') {
        last.resolve(null);
      }
      if (change.value === 1) {
        throw new Error('the next changes are told all the same');
      }
    }
  }
  await store.put('heard/a', 1);
  await copies(Listener, 1);
  await store.put('heard/a', 2);
  await store.delete('heard/a');
  await store.put('heard/last', null);
  await last.promise;
  expect(heard.map(({ key, value }) => [key, value]).slice(-3)).toEqual([
    ['heard/a', 2],
    ['heard/a', undefined],
    ['heard/last', null],
  ]);
});

it('tells a method of several prefixes, once under all names of its class, and only where it leads', async () => {
  const heard: string[] = [];
  const heardBoth = new Deferred<null>();
  @Injectable()
  class Listener {
    @LeaderOnly('locks/listener')
    @OnKeyChange('one/')
    @OnKeyChange('two/')
    hear({ key, revision }: KeyChange): Promise<unknown> {
      heard.push(`${key} ${revision}`);
      if (new Set(heard).size === 2) {
        heardBoth.resolve(null);
      }
      return Promise.resolve();
    }
  }
  @Injectable({ scope: Scope.REQUEST })
  class Short {
    @OnKeyChange('one/')
    hear(): void {
      heard.push('without an instance');
    }
  }
  const app = await start([Listener, { provide: 'alias', useExisting: Listener }, Short]);
  await store.putMany({ 'one/a': 1, 'two/a': 1 });
  await heardBoth.promise;
  await app.close();
  expect(heard.filter((each, place) => heard.indexOf(each) !== place || !each.includes('/a '))).toEqual([]);
});

const schema = z.object({ db: z.object({ port: z.number() }), color: z.string().default('blue') });
type Shape = z.infer<typeof schema>;

class Settings extends LiveConfig<Shape> {}

it('has values that change while the application runs, as the schema wants them', async () => {
  await store.put('config/db/port', 5432);
  const app = await start([Settings.provide({ prefix: 'config/', schema })]);
  const settings = app.get(Settings);
  expect(settings.values).toEqual({ db: { port: 5432 }, color: 'blue' });
  const changed = new Promise<Shape>((resolve) => {
    settings.onChange(resolve);
  });
  await store.put('config/db/port', 'many');
  await store.put('config/db/port', 5433);
  expect(await changed).toEqual({ db: { port: 5433 }, color: 'blue' });
  expect(settings.ageMs).toBeLessThan(15_000);
  await expect(start([Settings.provide({ prefix: 'nothing/', schema })])).rejects.toThrow(/nothing\/db: /);
});

it('tells of new values whatever becomes of their copy and of other listeners', async () => {
  class Sets extends LiveConfig<{ readonly names: Set<string> }> {}
  const schema = (value: unknown) => ({ names: new Set(Object.keys(value as object)) });
  const copyFile = join(folder, 'no', 'such', 'folder.json');
  const sets = (await start([Sets.provide({ prefix: 'sets/', schema, copyFile })])).get(Sets);
  sets.onChange(() => Promise.reject(new Error('the others hear of it all the same')));
  const changed = new Promise((resolve) => {
    sets.onChange(resolve);
  });
  await store.put('sets/red', 1);
  expect(await changed).toEqual({ names: new Set(['red']) });
});

it('says once what is wrong with stored values', async () => {
  const lines: unknown[] = [];
  const note = (line: unknown): void => {
    lines.push(line);
  };
  (await start([])).useLogger({ log: note, warn: note, error: note });
  const told = new Deferred<null>();
  const reported = new Deferred<unknown>();
  const client = new RaftdbClient(nowhere);
  client.watch = async function* <Value>(): AsyncGenerator<WatchEvent<Value>, void> {
    await Promise.resolve();
    const item = { value: 1 as Value, createRevision: 1, modRevision: 1, version: 1 };
    yield {
      type: 'present',
      revision: 1,
      items: [
        { ...item, key: 'colors/red' },
        { ...item, key: 'colors/red/dark' },
      ],
    };
    await reported.promise;
    // Nothing happens for a while.
    yield { type: 'progress', revision: 1 };
    await new Promise(setImmediate);
    told.resolve(null);
  };
  const options = { prefix: 'colors/', schema: z.object({ red: z.boolean().optional() }), onError: reported.resolve };
  const colors = new LiveConfig(client, options, { values: {}, stored: {} });
  await told.promise;
  expect(colors.values).toEqual({});
  expect(lines).toEqual([expect.stringMatching(/colors\/red: .*received object/)]);
});

it('does not look for the store any more when the application has ended', async () => {
  stopVirtualClock();
  jest.useFakeTimers();
  const options = { prefix: 'config/', schema: schema.partial(), whenUnreachable: 'empty', timeoutMs: 50 } as const;
  class Later extends LiveConfig<Partial<Shape>> {}
  const starting = start([Later.provide(options)], [], nowhere);
  await jest.advanceTimersByTimeAsync(1000);
  const app = await starting;
  expect(app.get(Later).values).toEqual({ color: 'blue' });
  await jest.advanceTimersByTimeAsync(60_000);
  const closing = app.close();
  await jest.advanceTimersByTimeAsync(60_000);
  await closing;
  expect(jest.getTimerCount()).toBe(0);
});

it('starts without the store as it was told', async () => {
  await store.put('config/db/port', 5432);
  const copyFile = join(folder, 'config.json');
  const load = (options: object): Promise<Shape> =>
    storedConfig({ ...nowhere, prefix: 'config/', schema, timeoutMs: 50, ...options })();
  await expect(load({})).rejects.toMatchObject({ code: 'UNREACHABLE' });
  await expect(load({ whenUnreachable: 'copy', copyFile })).rejects.toThrow(/no copy .*config\.json/);
  expect(await load({ ...server.options(), copyFile, timeoutMs: 5000 })).toMatchObject({ db: { port: 5432 } });
  expect(existsSync(copyFile) && readFileSync(copyFile, 'utf8')).toBe('{"db":{"port":5432}}');
  expect(await load({ whenUnreachable: 'copy', copyFile })).toEqual({ db: { port: 5432 }, color: 'blue' });
  await expect(load({ prefix: 'config' })).rejects.toThrow('must end with a slash: config/');
  const issues = [{ message: 'is no color', path: ['color'] }];
  const arkType = Object.assign(() => issues, { '~standard': { validate: () => ({ issues }) } });
  await expect(load({ whenUnreachable: 'empty', schema: arkType })).rejects.toThrow('config/color: is no color');
  const optional = z.object({ color: z.string().default('red') });
  expect(await load({ whenUnreachable: 'empty', schema: optional })).toEqual({ color: 'red' });
});

it('loads values for the module of Nest', async () => {
  await store.put('config/db/port', 5432);
  const load = storedConfig({ ...server.options(), prefix: 'config/' });
  const app = await start([], [ConfigModule.forRoot({ ignoreEnvFile: true, load: [load] })]);
  expect(app.get(ConfigService, { strict: false }).get('db.port')).toBe(5432);
});

it('tells the health of the store', async () => {
  const app = await start([], [TerminusModule.forRoot({ logger: false })]);
  const [checks, health] = [app.get(HealthCheckService, { strict: false }), app.get(RaftdbHealth)];
  expect(await checks.check([() => health.isHealthy('store')])).toMatchObject({ details: { store: { status: 'up' } } });
  const lost = new RaftdbHealth(new RaftdbClient(nowhere));
  await expect(checks.check([() => lost.isHealthy('store', 50)])).rejects.toMatchObject({
    response: { error: { store: { status: 'down', message: expect.stringMatching(/is unreachable/) } } },
  });
});

it('makes the client of options that are injected, and closes it with the application', async () => {
  @Injectable()
  class Options {
    createRaftdbOptions(): ClientOptions {
      return server.options();
    }
  }
  @Module({ providers: [Options], exports: [Options] })
  class OptionsModule {}
  const useFactory = (options: Options): ClientOptions => options.createRaftdbOptions();
  for (const options of [{ imports: [OptionsModule], inject: [Options], useFactory }, { useClass: Options }]) {
    // oxlint-disable-next-line typescript/no-unsafe-class-instance-assignment -- Nest reads a plain object
    const app = await NestFactory.createApplicationContext(RaftdbModule.forRootAsync(options), quiet);
    const client = app.get(RaftdbClient);
    await client.put('injected', 1);
    await app.close();
    await expect(client.get('injected')).rejects.toMatchObject({ code: 'SHUTTING_DOWN' });
  }
});
