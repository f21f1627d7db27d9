import { setTimeout as pause } from 'node:timers/promises';

/** Of each lock and registration. */
export const ttlSeconds = 10;
export const watchedPrefix = 'traffic/';
const errorsMax = 5;

/** A client that watches {@link watchedPrefix}, and holds a lock and a registration. */
export interface Application {
  /** When its watch delivered each key, by `performance.now()`. */
  readonly arrivalsMs: ReadonlyMap<string, number>;
  put(key: string): Promise<unknown>;
  /** Whether each has been held without interruption. */
  kept(): Promise<{ readonly lock: boolean; readonly registration: boolean }>;
}

/** What the applications noticed. */
export interface TrafficReport {
  readonly calls: number;
  readonly failedCalls: number;
  /** The first different errors. */
  readonly errors: readonly string[];
  /** From the call until it succeeded or failed. */
  readonly slowestWriteMs: number;
  /** From the call of an acknowledged write until the last watch delivered it. A lower bound if events are missing. */
  readonly latestEventMs: number;
  readonly missingEvents: number;
  readonly lostLocks: number;
  readonly lostRegistrations: number;
}

/** Each application writes a new key at a fixed interval, without waiting for its earlier writes. */
export class Traffic {
  private readonly timers: NodeJS.Timeout[] = [];
  /** Each resolves with its duration. */
  private readonly writes: Promise<number>[] = [];
  private readonly acknowledged: { readonly key: string; readonly startMs: number }[] = [];
  private readonly errors: string[] = [];

  constructor(
    private readonly applications: readonly Application[],
    intervalMs: number,
  ) {
    applications.forEach((application, place) => {
      const write = (): unknown => this.writes.push(this.write(application, `${watchedPrefix}${this.writes.length}`));
      const offsetMs = (place * intervalMs) / applications.length;
      this.timers.push(setTimeout(() => this.timers.push(setInterval(write, intervalMs)), offsetMs));
    });
  }

  /** Stops writing, waits for the calls in progress, and then for up to `eventWaitMs` for missing events. */
  async finish(eventWaitMs: number): Promise<TrafficReport> {
    this.timers.forEach((timer) => {
      clearTimeout(timer);
    });
    const durationsMs = await Promise.all(this.writes);
    const untilMs = performance.now() + eventWaitMs;
    let events = this.events();
    while (events.missingEvents > 0 && performance.now() < untilMs) {
      await pause(100);
      events = this.events();
    }
    const kept = await Promise.all(this.applications.map((application) => application.kept()));
    return {
      calls: durationsMs.length,
      failedCalls: this.errors.length,
      errors: [...new Set(this.errors)].slice(0, errorsMax),
      slowestWriteMs: Math.max(...durationsMs),
      ...events,
      lostLocks: kept.filter(({ lock }) => !lock).length,
      lostRegistrations: kept.filter(({ registration }) => !registration).length,
    };
  }

  private async write(application: Application, key: string): Promise<number> {
    const startMs = performance.now();
    try {
      await application.put(key);
      this.acknowledged.push({ key, startMs });
    } catch (error) {
      this.errors.push(String(error));
    }
    return performance.now() - startMs;
  }

  private events(): Pick<TrafficReport, 'latestEventMs' | 'missingEvents'> {
    const nowMs = performance.now();
    let [latestEventMs, missingEvents] = [0, 0];
    for (const { arrivalsMs } of this.applications) {
      for (const { key, startMs } of this.acknowledged) {
        latestEventMs = Math.max(latestEventMs, (arrivalsMs.get(key) ?? nowMs) - startMs);
        missingEvents += arrivalsMs.has(key) ? 0 : 1;
      }
    }
    return { latestEventMs, missingEvents };
  }
}
