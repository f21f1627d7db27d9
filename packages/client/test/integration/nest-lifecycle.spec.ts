import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { Catch, Controller, Get, Injectable, Scope } from '@nestjs/common';
import type { ArgumentsHost, ModuleMetadata, Provider } from '@nestjs/common';
import { APP_FILTER } from '@nestjs/core';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { Test } from '@nestjs/testing';
import type { FastifyReply } from 'fastify';
import { Deferred } from '../../../../src/shared/lib/deferred.js';
import { RaftdbClient, RaftdbError } from '../../src/index.js';
import { attachClient, heldLock, LeaderOnly, OnKeyChange, RaftdbModule, WithLock } from '../../src/nestjs/index.js';
import type { KeyChange } from '../../src/nestjs/index.js';
import type { TestServer } from '../../src/testing/test-server.js';
import { holdClock, startVirtualClock, stopVirtualClock } from '../support/clock.js';
import { optionsWithOutage, startTestServer } from '../support/in-memory-server.js';
import { closeReplicas, startReplica } from '../support/replicas.js';
import { settlesWithin, untilAborted } from '../support/waiting.js';

@Injectable()
class Service {
  readonly changed = new Deferred<KeyChange>();

  @WithLock('l', { waitMs: 0 })
  async locked(work: () => unknown = () => heldLock().name): Promise<unknown> {
    return await work();
  }

  @LeaderOnly('leader')
  leading(): Promise<string> {
    return Promise.resolve('leads');
  }

  @OnKeyChange('flags/')
  listen(change: KeyChange): void {
    this.changed.resolve(change);
  }
}

@Controller()
class Route {
  handle = (): unknown => undefined;

  @Get()
  get(): unknown {
    return this.handle();
  }
}

let server: TestServer;
const apps: NestFastifyApplication[] = [];

beforeAll(async () => {
  server = await startTestServer();
});

beforeEach(startVirtualClock);

afterEach(async () => {
  await Promise.all([closeReplicas(), ...apps.splice(0).map((app) => app.close())]);
  stopVirtualClock();
});

afterAll(() => server.stop());

async function serve(...providers: Provider[]): Promise<NestFastifyApplication> {
  const imports = [RaftdbModule.forRoot(server.options())];
  const compiled = await Test.createTestingModule({ imports, providers, controllers: [Route] }).compile();
  // oxlint-disable-next-line typescript/no-unsafe-class-instance-assignment -- Nest declares these options as a class
  const app = compiled.createNestApplication<NestFastifyApplication>(new FastifyAdapter(), { logger: false });
  apps.push(app);
  await holdClock(app.init());
  await holdClock(Promise.resolve(app.getHttpAdapter().getInstance().ready()));
  return app;
}

describe('startup', () => {
  it('ends when elections are decided and listeners are watching', async () => {
    const app = await serve(Service);
    const service = app.get(Service);
    const [role] = await Promise.all([service.leading(), app.get(RaftdbClient).put('flags/a', 1)]);
    expect([role, await settlesWithin(service.changed.promise, 20_000)]).toEqual(['leads', true]);
    expect(await (await serve(Service)).get(Service).leading()).toBeUndefined();
  });

  it('continues during an outage', async () => {
    const starting = startReplica(
      Service,
      optionsWithOutage(server, () => true),
    );
    expect(await settlesWithin(starting, 6000)).toBe(true);
    expect(await (await starting).leading()).toBeUndefined();
  });

  it.each<[string, Provider]>([
    ['useFactory', { provide: Service, useFactory: () => new Service() }],
    ['useValue', { provide: Service, useValue: new Service() }],
    ['a request-scoped factory', { provide: Service, useFactory: () => new Service(), scope: Scope.REQUEST }],
    ['a transient factory', { provide: Service, useFactory: () => new Service(), scope: Scope.TRANSIENT }],
  ])('connects the instance of %s', async (_name, provider) => {
    const app = await serve(provider);
    const service = await app.resolve(Service);
    expect(await service.locked(() => app.get(RaftdbClient).holder('l'))).toMatchObject({ name: 'l' });
    expect(await service.leading()).toBe('leads');
  });

  it('fails without the module and without a client', async () => {
    await expect(Test.createTestingModule({ providers: [Service] }).compile()).rejects.toThrow(/resolve dependencies/);
  });
});

describe('a request', () => {
  it('gets a free lock after shutdown has begun', async () => {
    const app = await serve(Service);
    const service = app.get(Service);
    app.get(Route).handle = async () => {
      await service.locked(() => {
        void app.close();
        return untilAborted(heldLock().signal);
      });
      return service.locked(() => ({ isAborted: heldLock().signal.aborted }));
    };
    await app.listen(0, '127.0.0.1');
    const response = await fetch(await app.getUrl(), { headers: { connection: 'close' } });
    expect(await response.json()).toEqual({ isAborted: false });
  });

  it.each<[ConstructorParameters<typeof RaftdbError>[1], number]>([
    [{ code: 'LOCKED', status: 409 }, 409],
    [{ code: 'SHUTTING_DOWN', status: null }, 503],
    [{ code: 'STORAGE_FULL', status: 507 }, 503],
    [{ code: 'UNREACHABLE', status: null, mayHaveHappened: true }, 504],
    [{ code: 'UNAUTHENTICATED', status: 401 }, 500],
  ])('that fails with %j gets %d, without details', async (facts, status) => {
    const app = await serve();
    app.get(Route).handle = () => Promise.reject(new RaftdbError('private', facts));
    const { statusCode, body } = await app.inject({ url: '/' });
    expect([statusCode, body.includes('private')]).toEqual([status, false]);
  });

  it("reaches the application's own filter first", async () => {
    @Catch()
    class Own {
      catch(_error: unknown, host: ArgumentsHost): void {
        void host.switchToHttp().getResponse<FastifyReply>().status(418).send();
      }
    }
    const app = await serve({ provide: APP_FILTER, useClass: Own });
    app.get(Route).handle = () => Promise.reject(new RaftdbError('', { code: 'LOCKED', status: 409 }));
    expect((await app.inject({ url: '/' })).statusCode).toBe(418);
  });
});

describe('a mocked client', () => {
  it.each<[string, ModuleMetadata]>([
    ['alone', { providers: [Service, { provide: RaftdbClient, useValue: null }] }],
    ['in the module', { providers: [Service], imports: [RaftdbModule.forRoot('localhost')] }],
  ])('receives the writes of decorated methods: %s', async (_name, metadata) => {
    const put = jest.fn();
    const unit = await Test.createTestingModule(metadata).overrideProvider(RaftdbClient).useValue({ put }).compile();
    await unit.init();
    await unit.get(Service).locked(() => heldLock().put('a', 1));
    expect([put.mock.calls, await unit.get(Service).leading()]).toEqual([[['a', 1]], 'leads']);
    await unit.close();
  });

  it.each([
    ['an object without locks in production', 'production', { endpoints: 'localhost' }],
    ['a client that was not awaited', 'test', Promise.resolve({})],
  ])('is not assumed for %s', async (_name, NODE_ENV, client) => {
    const env = jest.replaceProperty(process, 'env', { ...process.env, NODE_ENV });
    const service = attachClient(new Service(), client);
    const results = await Promise.allSettled([service.locked(), service.leading()]);
    env.restore();
    const refused = { reason: { message: expect.stringContaining('RaftdbClient') } };
    expect(results).toMatchObject([refused, refused]);
  });

  it('can supply the lock, also without Nest', async () => {
    const lock = (_name: string, _options: object, work: (held: object) => unknown): unknown => work({ fence: 7 });
    expect(await attachClient(new Service(), { lock }).locked(() => heldLock().fence)).toBe(7);
  });
});
