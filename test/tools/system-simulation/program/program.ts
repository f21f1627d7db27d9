import type { ClientOptions, RaftdbClient } from '../../../../packages/client/src/index.js';
import { balancerHost, programSubnet } from '../cluster/deployment.js';
import { SimulatedProcess } from '../kernel/simulated-process.js';
import { latencyMsMax } from '../traffic/exchange.js';
import { ObservedTransport } from '../traffic/observed-transport.js';
import { isBatch } from '../traffic/operations.js';
import type { World } from '../world.js';

/** The reason of every signal that a program aborts. */
class Aborted extends Error {}

/** How long a client may go on withdrawing and releasing after an abort: two calls with the longest timeout. */
const cleanUpMsMax = 32_000;

/** One replica of an application: a process, its client, and the tasks that use the client. */
export class Program {
  readonly process: SimulatedProcess;
  readonly transport: ObservedTransport;
  readonly client: RaftdbClient;
  /** The default of its calls. */
  readonly timeoutMs: number;
  readonly attemptMs: number;
  readonly isBalanced: boolean;
  /** Keys that it has written once, and that no call has tried to delete. */
  readonly deletableKeys: string[] = [];
  /** Run at the end of the quiet phase. */
  readonly finalChecks = new Set<() => void>();
  /** The Nest application that owns the client, if there is one. */
  application: Promise<{ close(): Promise<void> }> | undefined;
  /** Called when the work of a job is done, before the client records the run. */
  onJobDone: (() => void) | undefined;
  /** Runs with `oncePer` whose work is done, but whose call has not succeeded. The client tries to record them until it is closed. */
  unconfirmedRunCount = 0;
  /** Whether the client's `close()` was called. */
  isClosing = false;
  /** Whether it has resolved. */
  isClosed = false;
  hasExited = false;
  private isEnding = false;
  private readonly controllers = new Set<AbortController>();
  private readonly sleepers = new Set<() => void>();
  private readonly tasks = new Set<Promise<void>>();

  constructor(
    readonly world: World,
    readonly name: string,
    readonly tokenName: string,
    chosen = drawOptions(world),
  ) {
    const { kernel } = world;
    this.process = new SimulatedProcess(kernel, name, `${programSubnet}${world.programs.length + 1}`);
    this.process.latencyMsMax = latencyMsMax;
    this.transport = new ObservedTransport(world, this.process);
    this.timeoutMs = chosen.timeoutMs ?? 15_000;
    this.attemptMs = chosen.attemptMs ?? 6000;
    this.isBalanced = String(chosen.endpoints) === balancerHost;
    const options: ClientOptions & { runtime: SimulatedProcess } = {
      ...chosen,
      token: world.tokens.optionOf(tokenName),
      transport: this.transport,
      runtime: this.process,
    };
    this.client = new world.client.RaftdbClient(options);
    const close = this.client.close.bind(this.client);
    this.client.close = async () => {
      this.isClosing = true;
      if (this.transport.exchangesSince(Infinity).some(({ request }) => isBatch(request))) {
        world.report.count('closeDuringBatch');
      }
      await close();
      this.isClosed = true;
    };
  }

  get isRunning(): boolean {
    return !this.isEnding;
  }

  /** Runs a task in the background. It may fail with the errors that the client documents. */
  spawn(task: () => Promise<unknown>): Promise<void> {
    const running: Promise<void> = task()
      .catch((error: unknown) => {
        if (!(error instanceof this.world.client.RaftdbError || error instanceof Aborted)) {
          this.world.report.crash(error);
        }
      })
      .then(() => {
        this.tasks.delete(running);
      });
    this.tasks.add(running);
    return running;
  }

  /** Runs `step` again and again, each time after a pause, until the program ends. */
  repeat(pauseMsMax: number, step: () => Promise<unknown>): void {
    const pause = (): Promise<void> => this.sleep(this.world.dice.range(1, pauseMsMax));
    void this.spawn(async () => {
      await pause();
      while (this.isRunning) {
        await this.spawn(step);
        await pause();
      }
    });
  }

  /** As {@link repeat}, for a step that changes the store. */
  repeatUntilQuiet(pauseMsMax: number, step: () => Promise<unknown>): void {
    this.repeat(pauseMsMax, () => (this.world.isQuiet ? Promise.resolve() : step()));
  }

  /** Resolves early when the program ends or the signal aborts. */
  sleep(ms: number, signal?: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      const wake = (): void => {
        cancel();
        this.sleepers.delete(wake);
        signal?.removeEventListener('abort', wake);
        resolve();
      };
      const cancel = this.process.after(this.isEnding || signal?.aborted === true ? 1 : ms, wake);
      this.sleepers.add(wake);
      signal?.addEventListener('abort', wake);
    });
  }

  async untilEnding(): Promise<void> {
    while (this.isRunning) {
      await this.sleep(60_000);
    }
  }

  /** A signal that aborts with the program, or after `ms` if the faults last that long. */
  signal(ms?: number, reason?: Error): AbortSignal {
    const controller = new AbortController();
    this.controllers.add(controller);
    if (ms !== undefined) {
      this.process.after(ms, () => {
        if (this.world.phase === 'faults') {
          controller.abort(reason ?? new Aborted('aborted by the program'));
        }
      });
    }
    return controller.signal;
  }

  /** The client has handed something to the program. */
  noteDelivery(what: string, signal?: AbortSignal, isClosed = this.isClosing): void {
    if (isClosed || signal?.aborted === true) {
      this.world.report.violate('delivery', `${this.name} got ${what} after ${isClosed ? 'close()' : 'an abort'}`);
    }
  }

  /** Ends the program by `close()` alone, or by aborting all calls first. Neither may leave a timer or a socket. */
  exit(by: 'close' | 'abort'): void {
    this.world.report.headline(`${this.name} exits by ${by}`);
    this.process.post(() => void this.end(by));
  }

  private async end(by: 'close' | 'abort'): Promise<void> {
    this.isEnding = true;
    this.sleepers.forEach((wake) => {
      wake();
    });
    // The decorators of a Nest application end only with it.
    if (by === 'abort' && this.application === undefined) {
      this.controllers.forEach((controller) => {
        controller.abort(new Aborted('aborted by the program'));
      });
      await Promise.all(this.tasks);
      await new Promise<void>((resolve) => this.process.after(cleanUpMsMax, resolve));
      if (this.unconfirmedRunCount === 0) {
        this.requireIdle('idleAfterAbort');
      }
    }
    await ((await this.application) ?? this.client).close();
    await new Promise<void>((resolve) => this.process.after(1, resolve));
    this.requireIdle('idleAfterClose');
    await Promise.all(this.tasks);
    this.hasExited = true;
  }

  private requireIdle(situation: 'idleAfterAbort' | 'idleAfterClose'): void {
    const { report } = this.world;
    // Until `close()`, idle connections may stay in the pool, where they do not keep the process alive.
    const sockets = this.transport.endpoints.filter(({ isReferenced }) => isReferenced || this.isClosed);
    const timers = this.process.clientTimerCount;
    report.count(situation);
    if (timers + sockets.length > 0) {
      report.violate('cleanup', `${situation}: ${this.name} has ${timers} timers and ${sockets.length} sockets`);
    }
  }
}

/** Only a client without `attemptMs` probes for another node. The bounds of progress are those of the default options. */
function drawOptions({ deployment, dice, workload }: World): ClientOptions {
  const endpoints = deployment.drawEndpoints();
  if (workload === 'failover') {
    return { endpoints };
  }
  return {
    endpoints,
    timeoutMs: dice.pick([4000, 15_000]),
    attemptMs: dice.pick([1000, 6000, undefined, undefined]),
    batching: workload === 'services' ? dice.chance(0.8) : workload !== 'single',
  };
}
