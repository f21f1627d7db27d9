import type { RaftdbClient } from '../client.js';
import { durationMs } from '../duration.js';
import { hasCode } from '../errors.js';
import type { LockOptions } from '../locking/acquire.js';
import type { HeldLock } from '../locking/lock.js';
import { Running } from '../running.js';
import type { Call } from './call.js';
import { lockOfCaller, runHolding } from './held-lock.js';
import { isOutage } from './outage.js';
import type { Outage } from './outage.js';

export interface WithLockOptions extends Pick<LockOptions, 'ttl' | 'waitMs'> {
  /** What happens while somebody else holds the lock. Default: the call waits. `skip`: it returns undefined. */
  readonly ifTaken?: 'wait' | 'skip';
  /**
   * The method succeeds once in this time, in all applications together: `24h` for a job of each night. Other calls return undefined. To
   * run it again earlier, delete its key: `locks/nightly.done/Reports.send` for this method under the lock `locks/nightly`.
   */
  readonly oncePer?: string;
}

/** The mark of a job ends so much before its time: a schedule is not exact, and the next run must not meet the mark of the last one. */
const markPart = 0.9;
const markMsMin = 1000;

/** A job that is late has a mark as if it had run at most this part of its time ago: other applications find the store later, and look for it. */
const latePartMax = 0.8;

/** Runs methods under locks. */
export class LockedCalls {
  private readonly running = new Running();
  /** Jobs whose time came while the store was away, and when it last did, by `performance.now()`. */
  private readonly owed = new Map<string, number>();

  /** @param ending - Aborts when the application ends. Then no call waits for its lock any more. */
  constructor(
    private readonly client: RaftdbClient,
    private readonly outage: Outage,
    private readonly ending: AbortSignal,
  ) {}

  /** Resolves when all calls have ended. */
  ended(): Promise<void> {
    return this.running.ended();
  }

  /** See `WithLock`. */
  run(name: string, options: WithLockOptions, call: Call): Promise<unknown> {
    const held = lockOfCaller(this.client, name);
    // Whoever holds it already would wait for itself.
    return held === undefined
      ? this.running.add(this.lockAndRun(name, options, call))
      : this.runUnder(held, options.oncePer, call);
  }

  private async lockAndRun(name: string, options: WithLockOptions, call: Call): Promise<unknown> {
    const { oncePer, ifTaken, ...lock } = options;
    const waiting = ifTaken === 'skip' ? { waitMs: 0 } : {};
    const progress = { hasBegun: false, sinceMs: performance.now() };
    const work = (): unknown => {
      progress.hasBegun = true;
      return call.work();
    };
    try {
      return await this.client.lock(name, { ...lock, ...waiting, signal: this.ending }, (held) =>
        this.runUnder(held, oncePer, { ...call, work }),
      );
    } catch (error) {
      if (!progress.hasBegun && ifTaken === 'skip' && hasCode(error, 'LOCKED')) {
        return undefined;
      }
      if (progress.hasBegun || !call.isTimed || !isOutage(error)) {
        throw error;
      }
      const isBack = this.outage.over(error);
      return oncePer === undefined
        ? undefined
        : this.runLate({ dueMs: progress.sinceMs, ...call }, isBack, (late) => this.lockAndRun(name, options, late));
    }
  }

  /** A job of each night has to be done, also if its time came while the store was away. */
  private async runLate(
    call: Call & { readonly dueMs: number },
    isBack: Promise<void>,
    run: (call: Call) => Promise<unknown>,
  ): Promise<unknown> {
    const { method } = call;
    const isOwed = this.owed.has(method);
    this.owed.set(method, call.dueMs);
    if (isOwed) {
      return undefined;
    }
    await isBack;
    const dueMs = this.owed.get(method) ?? call.dueMs;
    this.owed.delete(method);
    return this.ending.aborted ? undefined : run({ ...call, dueMs });
  }

  private runUnder(held: HeldLock, oncePer: string | undefined, call: Call): Promise<unknown> {
    const run = oncePer === undefined ? call.work : () => this.runOnce(held, oncePer, call);
    return runHolding(this.client, held, run);
  }

  /**
   * Does the work unless another application has done it in this time, which counts from the beginning of the work. After an outage it
   * counts from when the job was due: the next run comes at its usual time.
   */
  private async runOnce(held: HeldLock, oncePer: string, { method, work, dueMs }: Call): Promise<unknown> {
    const mark = `${held.name}.done/${method}`;
    if ((await this.client.get(mark, { level: 'consistent' })) !== undefined) {
      return undefined;
    }
    const periodMs = durationMs('oncePer', oncePer);
    const beginMs = performance.now();
    const sinceMs = Math.max(dueMs ?? beginMs, beginMs - latePartMax * periodMs);
    const result = await work();
    const leftMs = markPart * periodMs - (performance.now() - sinceMs);
    await held.put(mark, new Date().toISOString(), { ttl: `${Math.max(markMsMin, Math.round(leftMs))}ms` });
    return result;
  }
}
