import type { Cancel, Runtime } from '../../../../packages/client/src/runtime.js';
import type { Dice } from './dice.js';
import type { Kernel } from './kernel.js';
import type { VirtualClock } from './virtual-clock.js';

/** The wall clock at virtual time 0. */
const epochMs = Date.UTC(2030, 0, 1);

/** How much faster or slower than virtual time a monotonic clock can run. */
export const driftMax = 0.02;

/** How far a wall clock can be from virtual time at the start. */
export const skewMsMax = 200;

/** `systemRuntime` notices a due alarm within this time after a suspension. */
export const alarmDelayMsMax = 250;

interface Timer {
  readonly callback: () => void;
  readonly owner: 'client' | 'alarm' | 'program';
  /** In virtual time. */
  dueMs: number;
  unschedule: Cancel;
}

/** The clocks and the event loop of one process. All its code runs in its timers or in {@link dispatch}. */
export class SimulatedProcess implements Runtime {
  state: 'running' | 'frozen' | 'dead' = 'running';
  /** When the last freeze ended, in virtual time. */
  resumedMs = -Infinity;
  /** How far its wall clock is ahead. */
  skewMs: number;
  /** Of each direction of the connections that it opens. */
  latencyMsMax = 3;
  /** How many it has tried to open. */
  connectionCount = 0;
  /** Called after each of its events: a timer, or news from a socket or the disk. */
  onEvent: (() => void) | undefined;
  private readonly clock: VirtualClock;
  private readonly dice: Dice;
  private readonly timers = new Set<Timer>();
  private inbox: (() => void)[] = [];
  private readonly rate: number;
  /** The virtual time before its start and in suspensions. */
  private missedMs: number;
  private lastId = 0;

  /** @param host - The IP address of its machine. */
  constructor(
    private readonly kernel: Kernel,
    readonly name: string,
    readonly host: string,
  ) {
    this.clock = kernel.clock;
    this.dice = kernel.dice.fork();
    this.rate = 1 + driftMax * this.dice.pick([-1, 0, 1]);
    this.skewMs = this.dice.range(-skewMsMax, skewMsMax);
    this.missedMs = this.clock.nowMs;
  }

  /** The timers and alarms that the client has set. */
  get clientTimerCount(): number {
    return [...this.timers].filter(({ owner }) => owner !== 'program').length;
  }

  /** Its timers, ports and connections. */
  describeResources(): string[] {
    const { network } = this.kernel;
    return [
      ...[...this.timers].map(({ dueMs }) => `a timer of ${Math.round(dueMs - this.clock.nowMs)} ms`),
      ...[...network.listeners].filter(([, { process }]) => process === this).map(([address]) => `the port ${address}`),
      ...network.endpointsOf(this).map(({ direction: [, host], port }) => `a connection with ${host} (port ${port})`),
    ];
  }

  nowMs(): number {
    return this.clock.nowMs * this.rate;
  }

  /** As `performance.now()`, which stops in a suspension. */
  uptimeMs(): number {
    return (this.clock.nowMs - this.missedMs) * this.rate;
  }

  dateMs(): number {
    return epochMs + this.clock.nowMs + this.skewMs;
  }

  setTimer(callback: () => void, ms: number): Cancel {
    return this.start(callback, Math.max(1, ms), 'client');
  }

  setAlarm(callback: () => void, atMs: number): Cancel {
    // The fraction keeps rounding from firing the alarm before its time.
    return this.start(callback, Math.max(1, atMs - this.nowMs() + 1e-6), 'alarm');
  }

  afterTurn(callback: () => void): void {
    this.after(0, callback);
  }

  random(): number {
    return this.dice.fraction();
  }

  uniqueId(): string {
    this.lastId += 1;
    return `${this.name}.${this.lastId}`;
  }

  /** A timer that does not belong to the client. */
  after(ms: number, callback: () => void): Cancel {
    return this.start(callback, ms, 'program');
  }

  /** Gives the rest of the running event to this process, or keeps `callback` until it resumes. */
  dispatch(callback: () => void): void {
    if (this.state === 'running') {
      this.kernel.current = this;
      callback();
      this.onEvent?.();
    } else if (this.state === 'frozen') {
      this.inbox.push(callback);
    }
  }

  /** Runs `callback` in an event of its own, as soon as the process runs. */
  post(callback: () => void): void {
    this.clock.after(0, this.dispatch.bind(this, callback));
  }

  /** Runs `work` in this process for the simulator. Never settles if the process dies first. */
  run<Result>(work: () => Promise<Result>): Promise<Result> {
    return new Promise((resolve) => {
      this.post(() => {
        resolve(work().finally(() => this.clock.sleep(0)));
      });
    });
  }

  /**
   * Stops a running process for `ms`. Timers keep counting under SIGSTOP, but not in a suspension of the machine.
   *
   * @param onResume - Runs before any timer or response, as code that the freeze interrupted does.
   */
  async freeze(kind: 'stop' | 'suspend', ms: number, onResume?: () => void): Promise<void> {
    if (this.state === 'running') {
      this.state = 'frozen';
      await this.clock.sleep(ms);
      this.resume(kind === 'suspend' ? ms : 0, onResume);
    }
  }

  /** @param how - After `kill`, the machine closes its connections. After `powerLoss`, nobody learns of it. */
  end(how: 'kill' | 'powerLoss'): void {
    this.state = 'dead';
    this.inbox = [];
    this.timers.forEach(({ unschedule }) => {
      unschedule();
    });
    this.timers.clear();
    this.kernel.network.release(this, how);
  }

  private resume(suspendedMs: number, onResume: (() => void) | undefined): void {
    if (this.state === 'dead') {
      return;
    }
    this.state = 'running';
    this.resumedMs = this.clock.nowMs;
    this.missedMs += suspendedMs;
    const wakeInbox = (): void => {
      this.inbox.splice(0).forEach(this.post.bind(this));
    };
    // The freeze can hit the event loop before its timers or before its sockets.
    if (this.dice.chance(0.5)) {
      wakeInbox();
    }
    const alarmMs = this.clock.nowMs + (suspendedMs > 0 ? this.dice.range(0, alarmDelayMsMax) : 0);
    for (const timer of [...this.timers].sort((one, other) => one.dueMs - other.dueMs)) {
      timer.dueMs = timer.owner === 'alarm' ? Math.max(timer.dueMs, alarmMs) : timer.dueMs + suspendedMs;
      timer.unschedule();
      this.schedule(timer);
    }
    wakeInbox();
    onResume?.();
  }

  private start(callback: () => void, ms: number, owner: Timer['owner']): Cancel {
    const timer: Timer = { callback, owner, dueMs: this.clock.nowMs + ms / this.rate, unschedule: () => undefined };
    this.timers.add(timer);
    this.schedule(timer);
    return () => {
      timer.unschedule();
      this.timers.delete(timer);
    };
  }

  private schedule(timer: Timer): void {
    timer.unschedule = this.clock.after(timer.dueMs - this.clock.nowMs, () => {
      if (this.state === 'running') {
        this.timers.delete(timer);
        this.dispatch(timer.callback);
      }
    });
  }
}
