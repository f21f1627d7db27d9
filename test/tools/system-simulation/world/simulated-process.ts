import type { Cancel, Runtime } from '../../../../packages/client/src/runtime.js';
import type { Dice } from './dice.js';
import { epochMs } from './replace-globals.js';
import type { VirtualClock } from './virtual-clock.js';

/** How much faster or slower than the server's a monotonic clock can run. */
export const driftMax = 0.02;

/** How far a wall clock can be from the server's. */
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

/** The clocks and the event loop of one process. All its code runs in its timers or in {@link post}. */
export class SimulatedProcess implements Runtime {
  state: 'running' | 'frozen' | 'dead' = 'running';
  /** When the last freeze ended, in virtual time. */
  resumedMs = -Infinity;
  private readonly timers = new Set<Timer>();
  private inbox: (() => void)[] = [];
  private readonly rate: number;
  private readonly skewMs: number;
  private lastId = 0;

  constructor(
    readonly name: string,
    private readonly clock: VirtualClock,
    private readonly dice: Dice,
  ) {
    this.rate = 1 + driftMax * dice.pick([-1, 0, 1]);
    this.skewMs = dice.range(-skewMsMax, skewMsMax);
  }

  /** The timers and alarms that the client has set. */
  get clientTimerCount(): number {
    return [...this.timers].filter(({ owner }) => owner !== 'program').length;
  }

  nowMs(): number {
    return this.clock.nowMs * this.rate;
  }

  dateMs(): number {
    return epochMs + this.clock.nowMs + this.skewMs;
  }

  setTimer(callback: () => void, ms: number): Cancel {
    return this.start(callback, ms, 'client');
  }

  setAlarm(callback: () => void, atMs: number): Cancel {
    // The fraction keeps rounding from firing the alarm before its time.
    return this.start(callback, atMs - this.nowMs() + 1e-6, 'alarm');
  }

  afterTurn(callback: () => void): void {
    this.start(callback, 0, 'program');
  }

  random(): number {
    return this.dice.fraction();
  }

  uniqueId(): string {
    this.lastId += 1;
    return `${this.name}.${this.lastId}`;
  }

  /** A timer of the program that uses the client. */
  after(ms: number, callback: () => void): Cancel {
    return this.start(callback, ms, 'program');
  }

  /** Runs `callback` in a turn of its own, as soon as the process runs. Callbacks keep their order. */
  post(callback: () => void): void {
    this.inbox.push(callback);
    this.clock.after(0, this.takeNext);
  }

  /**
   * Stops the process for `ms`. Timers keep counting under SIGSTOP, but not in a suspension of the machine.
   *
   * @param onResume - Runs before any timer or response, as code that the freeze interrupted does.
   */
  async freeze(kind: 'stop' | 'suspend', ms: number, onResume: () => void): Promise<void> {
    this.state = 'frozen';
    await this.clock.sleep(ms);
    this.state = 'running';
    this.resumedMs = this.clock.nowMs;
    onResume();
    const wakeInbox = (): void => {
      this.inbox.forEach(() => this.clock.after(0, this.takeNext));
    };
    // The freeze can hit the event loop before its timers or before its sockets.
    const areSocketsFirst = this.dice.chance(0.5);
    if (areSocketsFirst) {
      wakeInbox();
    }
    const alarmMs = this.clock.nowMs + this.dice.range(0, alarmDelayMsMax);
    for (const timer of [...this.timers].sort((one, other) => one.dueMs - other.dueMs)) {
      if (kind === 'suspend') {
        timer.dueMs = timer.owner === 'alarm' ? Math.max(timer.dueMs, alarmMs) : timer.dueMs + ms;
      }
      timer.unschedule();
      this.schedule(timer);
    }
    if (!areSocketsFirst) {
      wakeInbox();
    }
  }

  kill(): void {
    this.state = 'dead';
    this.inbox = [];
  }

  private start(callback: () => void, ms: number, owner: Timer['owner']): Cancel {
    const dueMs = this.clock.nowMs + Math.max(1, ms / this.rate);
    const timer: Timer = { callback, owner, dueMs, unschedule: () => undefined };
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
        timer.callback();
      }
    });
  }

  private readonly takeNext = (): void => {
    if (this.state === 'running') {
      this.inbox.shift()?.();
    }
  };
}
