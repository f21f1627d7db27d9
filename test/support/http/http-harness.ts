import { Global, Module } from '@nestjs/common';
import type { DynamicModule } from '@nestjs/common';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { Test } from '@nestjs/testing';
import { SETTINGS } from '../../../src/platform/config/config.module.js';
import { loadSettings } from '../../../src/platform/config/reading/load-settings.js';
import type { Settings } from '../../../src/platform/config/table/settings.js';
import { Enrollment } from '../../../src/consensus/enrollment.js';
import { MonotonicClock } from '../../../src/consensus/loop/monotonic-clock.js';
import { SliceScheduler } from '../../../src/consensus/loop/slice-scheduler.js';
import { Replica } from '../../../src/consensus/replica.js';
import { RaftService } from '../../../src/consensus/raft.service.js';
import { HttpAdapter } from '../../../src/http/http-adapter.js';
import { RequestPipeline } from '../../../src/http/request-pipeline.js';
import { HttpModule } from '../../../src/http/http.module.js';
import { setUpExplorer } from '../../../src/http/openapi/openapi.js';
import { LifecycleModule } from '../../../src/platform/lifecycle/lifecycle.module.js';
import { TaskRunner } from '../../../src/platform/lifecycle/task-runner.js';
import { MetricsModule } from '../../../src/platform/metrics/metrics.module.js';
import { NetworkModule } from '../../../src/platform/network/network.module.js';
import { Scheduler } from '../../../src/consensus/ports/scheduler.port.js';
import { inlineEngine } from '../../../src/services/validation/inline-engine.js';
import { ValidationModule } from '../../../src/services/validation/validation.module.js';
import { encodeCommand, KeyValueStore, levelMax } from '../../../src/state-machine/index.js';
import type { IdempotencyLimits } from '../../../src/state-machine/index.js';
import type { Telemetry } from '../../../src/http/telemetry/telemetry.js';
import { NodeTls } from '../../../src/platform/tls/node-tls.js';
import { SingleNodeRaft } from '../consensus/single-node-raft.js';

/** Provides what the whole application provides to the modules that answer requests. */
@Global()
@Module({})
class SurroundingsModule {}

/** The modules under test. */
@Module({})
class TestedModule {}

/** The HTTP side of a node over {@link SingleNodeRaft} and a store of its own. */
export interface HttpHarness {
  readonly app: NestFastifyApplication;
  readonly server: HttpAdapter['server'];
  readonly raft: SingleNodeRaft;
  readonly store: KeyValueStore;
  close(): Promise<void>;
}

interface HarnessOptions {
  /** The feature level of the store. Default: the highest, as in a new cluster. */
  readonly level?: number;
  readonly limits?: IdempotencyLimits;
  readonly tls?: NodeTls;
  readonly telemetry?: Telemetry;
  /** Called before there are routes. */
  readonly prepare?: (app: NestFastifyApplication) => void;
}

/** Starts it; it listens only where `listen` of the application is called. */
export async function startHttp(
  overrides: Partial<Settings> = {},
  { level, limits, tls, telemetry, prepare }: HarnessOptions = {},
): Promise<HttpHarness> {
  const settings: Settings = { ...defaultSettings(), ...overrides };
  const store = new KeyValueStore(limits);
  if (level !== 0) {
    raiseLevel(store, level);
  }
  const self = {
    id: settings.id,
    instanceId: 'instance-1',
    httpAddr: settings.haddr,
    raftAddr: settings.raddr,
    role: 'voter' as const,
    promote: true,
  };
  const raft = new SingleNodeRaft(self, store);
  const tested = await Test.createTestingModule({ imports: [rootModule(settings, raft, store)] }).compile();
  const adapter = new HttpAdapter(settings, tls);
  const app = tested.createNestApplication<NestFastifyApplication>(adapter);
  app.useLogger(false);
  await app.get(RequestPipeline).install(() => Promise.resolve(telemetry ?? null));
  setUpExplorer(app, settings);
  prepare?.(app);
  await app.init();
  await app.get(TaskRunner).start('listening');
  return { app, server: adapter.server, raft, store, close: () => app.close() };
}

export function raiseLevel(store: KeyValueStore, level = levelMax): void {
  const command = { kind: 'level', level, revisionBump: 0 } as const;
  store.apply({ index: 0, timeMs: 0, data: encodeCommand({ idempotency: null, command }) });
}

type Asking = (
  method: 'GET' | 'POST' | 'PUT' | 'DELETE',
  url: string,
  body?: unknown,
  headers?: Readonly<Record<string, string>>,
) => Promise<{ readonly status: number; readonly body: Record<string, unknown> }>;

/** Sends requests with a body in JSON. @param http - Gives the harness, which may start later. */
export function asking(http: () => HttpHarness): Asking {
  return async (method, url, body, headers = {}) => {
    const payload = body === undefined ? undefined : JSON.stringify(body);
    const answer = await http().app.inject({ method, url, headers, ...(payload === undefined ? {} : { payload }) });
    return { status: answer.statusCode, body: answer.json<Record<string, unknown>>() };
  };
}

/** Lets the time of the log pass, as a leader does. */
export async function passTime({ raft, store }: HttpHarness, ms: number): Promise<void> {
  const data = encodeCommand({ idempotency: null, command: { kind: 'lease', step: 'expire' } });
  store.apply({ index: 0, timeMs: store.peek().timeMs + ms, data });
  // The node notices with the next command.
  await raft.propose(data, { timeoutMs: 1000 });
}

/** What a node runs with when it is told nothing but its id. */
export function defaultSettings(): Settings {
  const line = loadSettings(['-id', 'node01', '-haddr', 'one.test:8091', '-raddr', 'one.test:8089', '/tmp/unused'], {});
  if (line.kind !== 'run') {
    throw new Error('the command line runs the program');
  }
  return line.settings;
}

function rootModule(settings: Settings, raft: SingleNodeRaft, store: KeyValueStore): DynamicModule {
  const surroundings: DynamicModule = {
    module: SurroundingsModule,
    providers: [
      { provide: SETTINGS, useValue: settings },
      { provide: RaftService, useValue: raft },
      { provide: NodeTls, useValue: NodeTls.none },
      { provide: KeyValueStore, useValue: store },
      { provide: Scheduler, useValue: new SliceScheduler(new MonotonicClock()) },
      // Only needed by what the application calls at its start.
      { provide: Replica, useValue: {} },
      { provide: Enrollment, useValue: {} },
    ],
    exports: [SETTINGS, RaftService, KeyValueStore, Replica, Enrollment, NodeTls, Scheduler],
  };
  return {
    module: TestedModule,
    imports: [
      surroundings,
      LifecycleModule,
      MetricsModule,
      NetworkModule,
      ValidationModule.register(inlineEngine()),
      HttpModule,
    ],
  };
}
