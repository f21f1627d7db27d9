import { systemRuntime } from '../runtime.js';
import type { Cancel, Runtime } from '../runtime.js';

interface Alarm {
  readonly callback: () => void;
  readonly atMs: number;
}

/** The runtime of this process, with a suspension of the machine at each {@link skip}. It follows the fake timers of a test. */
export class SkippingRuntime implements Runtime {
  private skippedMs = 0;
  /** The alarms that have neither fired nor been canceled. */
  private readonly alarms = new Map<Alarm, Cancel>();

  nowMs(): number {
    return systemRuntime.nowMs() + this.skippedMs;
  }

  dateMs(): number {
    return systemRuntime.dateMs();
  }

  setTimer(callback: () => void, ms: number): Cancel {
    return systemRuntime.setTimer(callback, ms);
  }

  setAlarm(callback: () => void, atMs: number): Cancel {
    const alarm = { callback, atMs };
    this.arm(alarm);
    return () => {
      this.disarm(alarm);
    };
  }

  afterTurn(callback: () => void): void {
    systemRuntime.afterTurn(callback);
  }

  random(): number {
    return systemRuntime.random();
  }

  uniqueId(): string {
    return systemRuntime.uniqueId();
  }

  /** Moves {@link nowMs} forward, and fires the alarms that are then due before it returns, earliest first. */
  skip(ms: number): void {
    this.skippedMs += ms;
    for (const alarm of [...this.alarms.keys()].sort((one, other) => one.atMs - other.atMs)) {
      // An earlier callback may have canceled it.
      if (!this.disarm(alarm)) {
        continue;
      }
      if (alarm.atMs <= this.nowMs()) {
        alarm.callback();
      } else {
        this.arm(alarm);
      }
    }
  }

  private arm(alarm: Alarm): void {
    const fire = (): void => {
      this.alarms.delete(alarm);
      alarm.callback();
    };
    this.alarms.set(alarm, systemRuntime.setAlarm(fire, alarm.atMs - this.skippedMs));
  }

  /** @returns Whether the alarm was still set. */
  private disarm(alarm: Alarm): boolean {
    this.alarms.get(alarm)?.();
    return this.alarms.delete(alarm);
  }
}
