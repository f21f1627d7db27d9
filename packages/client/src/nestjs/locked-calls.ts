import { hostname } from 'node:os';
import { Logger } from '@nestjs/common';
import type { RaftdbClient } from '../client.js';
import { durationMs } from '../duration.js';
import { hasCode } from '../errors.js';
import { BackgroundLoop, storeFullPauseMs } from '../lifetime/background-loop.js';
import { PendingTasks } from '../lifetime/pending-tasks.js';
import { RetryLimit } from '../lifetime/retry-limit.js';
import type { Scope } from '../lifetime/scope.js';
import type { LockOptions } from '../locking/acquire.js';
import type { HeldLock } from '../locking/lock.js';
import { isInterruption, isLocalShutdown, isStoreFull } from '../requests/verdict.js';
import { CallQueue } from './call-queue.js';
import type { Call } from './call.js';
import { runHolding, scopeOfCaller, scopesOfCallers } from './held-lock.js';
import type { LockScope } from './held-lock.js';
import { completeLock, lacks, runMocked } from './mock-client.js';
import type { Outage } from './outage.js';
import { LastRunRecord } from './last-run-record.js';
import { SharedPeriods } from './shared-periods.js';

export interface WithLockOptions extends Pick<LockOptions, 'ttl' | 'waitMs'> {
  /** What a call does while the lock is taken. With `wait` (default), it waits. With `skip`, it returns undefined. */
  readonly ifTaken?: 'wait' | 'skip';
  /**
   * The period of a job across all replicas, such as `24h`. After a successful run, calls return undefined until 90% of
   * the period has passed since that run was called, so the next run can follow right after one that had to wait. See
   * `docs/reference/nest.md#run-a-job-once-per-period`.
   *
   * A method that returns has succeeded, even during a shutdown. Work that stops early must throw, as
   * `heldLock().signal.throwIfAborted()` does.
   */
  readonly oncePer?: string;
}

/** Pause before a step that failed is tried again, in milliseconds. */
const retryPauseMs = 100;

/** Runs methods under locks. */
export class LockedCalls {
  private readonly logger = new Logger('Raftdb');
  /** The time of the last manual run that was logged, by method. */
  private readonly loggedRuns = new Map<string, string>();
  /** The value of each lock, by which an operator finds the replica that holds it. */
  private readonly holder = `${hostname()} (pid ${process.pid})`;
  private readonly sharedPeriods = new SharedPeriods(this.logger);
  private readonly pendingTasks = new PendingTasks();
  /** Jobs whose time came while the store was away, and when it last did, by the wall clock. */
  private readonly owed = new Map<string, number>();

  /**
   * @param serving - Ends when shutdown begins. It ends the waits and signals the work of all calls up to then.
   * @param draining - The same for later calls, which come from requests that the application has already accepted.
   */
  constructor(
    private readonly client: RaftdbClient,
    private readonly outage: Outage,
    private readonly serving: Scope,
    private readonly draining: Scope,
  ) {}

  /** Resolves when all calls have ended. */
  ended(): Promise<void> {
    return this.pendingTasks.ended();
  }

  /** See `WithLock`. */
  run(name: string, options: WithLockOptions, call: Call): Promise<unknown> {
    if (lacks(this.client, 'lock')) {
      return runMocked(this.client, name, call.work);
    }
    if (options.oncePer !== undefined) {
      this.sharedPeriods.observe(name, durationMs('oncePer', options.oncePer), call);
    }
    return this.pendingTasks.add(this.runOrSkip(name, options, call));
  }

  private async runOrSkip(name: string, options: WithLockOptions, call: Call): Promise<unknown> {
    const { oncePer, ifTaken, ...lock } = options;
    const waiting = ifTaken === 'skip' ? { waitMs: 0 } : {};
    const progress = { hasBegun: false };
    const work = (): unknown => {
      progress.hasBegun = true;
      return call.work();
    };
    try {
      return await this.runExclusively(name, { ...lock, ...waiting, signal: this.signalFor(call) }, (scope) =>
        oncePer === undefined ? work() : this.runOnce(scope, oncePer, { ...call, work }),
      );
    } catch (error) {
      if (progress.hasBegun) {
        throw error;
      }
      if (isSkipped(error, options, call)) {
        return undefined;
      }
      if (!call.isTimed || !mayStartLater(error, options)) {
        throw error;
      }
      const isBack = this.untilRetry(error);
      // A late job waits for its lock in any case: the holder may be a leftover of the outage that does no work.
      return oncePer === undefined ? undefined : this.runLate(name, { ttl: lock.ttl, oncePer }, call, isBack);
    }
  }

  private signalFor({ isTimed }: Call): AbortSignal {
    return (this.serving.isEnded && !isTimed ? this.draining : this.serving).signal;
  }

  private untilRetry(error: unknown): Promise<unknown> {
    if (isStoreFull(error)) {
      this.outage.warnFull(error);
      return this.serving.pause(storeFullPauseMs);
    }
    return isInterruption(error) ? this.outage.over(error) : this.serving.pause(retryPauseMs);
  }

  /** Runs `work` under the lock. Nested calls that it does not await keep the lock, but do not delay the result. */
  private runExclusively(name: string, options: LockOptions, work: (scope: LockScope) => unknown): Promise<unknown> {
    const { client } = this;
    return new Promise((resolve, reject) => {
      const hold = async (held: HeldLock): Promise<unknown> => {
        const scope: LockScope = { held, client, nested: new CallQueue(this.serving.runtime), isExclusive: true };
        const outcome = runHolding(scope, async () => {
          held.throwIfLost();
          const result = await work(scope);
          held.throwIfLost();
          return result;
        });
        await Promise.allSettled([outcome]);
        if (!scope.nested.isEmpty) {
          resolve(outcome);
          await scope.nested.drained();
        }
        return outcome;
      };
      const caller = scopeOfCaller(client, name);
      // Whoever holds the lock already would wait for itself at the store.
      const released =
        caller === undefined
          ? client.lock(name, { value: this.holder, ...options }, (held) => hold(completeLock(client, name, held)))
          : caller.nested.run(() => hold(caller.held), options.waitMs, this.endOfNestedWait(caller));
      this.pendingTasks.add(released).then(resolve, reject);
    });
  }

  /**
   * A nested call stops waiting when its lock is lost. If its callers hold another lock too, it may be part of a deadlock, so shutdown
   * also ends its wait. Work under a single lock is left to complete.
   */
  private endOfNestedWait({ held }: LockScope): AbortSignal {
    return scopesOfCallers(this.client).some((scope) => scope.held !== held) ? held.signal : held.lost;
  }

  /** A job of each night has to be done, also if its time came while the store was away. */
  private async runLate(
    name: string,
    options: WithLockOptions,
    call: Call,
    isBack: Promise<unknown>,
  ): Promise<unknown> {
    const job = `${name}/${call.method}`;
    const owedMs = this.owed.get(job);
    this.owed.set(job, Math.max(owedMs ?? 0, call.dueMs));
    if (owedMs !== undefined) {
      return undefined;
    }
    await isBack;
    const dueMs = this.owed.get(job) ?? call.dueMs;
    this.owed.delete(job);
    return this.serving.isEnded ? undefined : this.runOrSkip(name, options, { ...call, dueMs });
  }

  /** Does the work unless a replica has done it for the period of this call. */
  private async runOnce({ held, nested }: LockScope, oncePer: string, call: Call): Promise<unknown> {
    const { method, work, dueMs, isManual } = call;
    const { runtime } = this.serving;
    const lastRun = new LastRunRecord(this.client, held, {
      method,
      dueMs,
      isManual,
      periodMs: durationMs('oncePer', oncePer),
      runtime,
    });
    if (await lastRun.isDone()) {
      await this.logSkip(lastRun, call);
      return undefined;
    }
    held.throwIfLost();
    const startedMs = runtime.dateMs();
    const result = await work();
    // Work that lost its lock may have returned early.
    held.throwIfLost();
    const write = (): Promise<void> => lastRun.write(startedMs);
    try {
      await write();
    } catch (error) {
      if (!(isInterruption(error) || isStoreFull(error)) || this.serving.isEnded) {
        throw error;
      }
      void this.untilRetry(error);
      const limit = new RetryLimit(runtime, held);
      const isOutage = (next: unknown): boolean => isInterruption(next) && limit.allows(next);
      if (!(await this.retryWhile(isOutage, write, held.signal))) {
        // Released before the run is recorded, the lock would let the next holder repeat it. A store can stay full, so with a
        // substitute for the record that wait ends with the period.
        const mayPass = (next: unknown): boolean =>
          isOutage(next) || (isStoreFull(next) && lastRun.needsLock(startedMs));
        void nested.run(() => this.retryWhile(mayPass, write, this.serving.signal));
        // If only this replica is cut off, another one repeats the run, and only one call of a period may succeed.
        throw error;
      }
    }
    return result;
  }

  /** Warns once if a manual run replaces a scheduled one. Skips after another replica's scheduled run are routine. */
  private async logSkip(lastRun: LastRunRecord, { method, isManual }: Call): Promise<void> {
    // The call has its outcome, which a read for the log must not change.
    const since = isManual ? undefined : await lastRun.manualRun().catch(() => undefined);
    if (since !== undefined && this.loggedRuns.get(method) !== since) {
      this.loggedRuns.set(method, since);
      this.logger.warn(
        `The scheduled run of ${method} is skipped, because a manual run at ${since} covers its period.`,
      );
    }
  }

  /** @returns Whether the write succeeded before the signal aborted, shutdown began or an error occurred that `mayPass` rejects. */
  private retryWhile(
    mayPass: (error: unknown) => boolean,
    write: () => Promise<void>,
    signal: AbortSignal,
  ): Promise<boolean> {
    const retry = async (scope: Scope): Promise<boolean> => {
      const loop = new BackgroundLoop(scope, { kind: 'lock', name: 'oncePer' });
      for (;;) {
        scope.throwIfAborted();
        try {
          await write();
          return true;
        } catch (error) {
          await loop.recover(error, scope, { isFinal: !mayPass(error) });
        }
      }
    };
    return this.serving
      .child(signal)
      .run(retry)
      .catch(() => false);
  }
}

/** Whether a call that could not start returns undefined. Nobody awaits a scheduled call, so the scheduler would log its error. */
function isSkipped(error: unknown, { ifTaken }: WithLockOptions, { isTimed }: Call): boolean {
  return (ifTaken === 'skip' && hasCode(error, 'LOCKED')) || (isTimed && isLocalShutdown(error));
}

/** Whether an error that kept a scheduled call from starting passes by itself. Only a job with `oncePer` asks again for a lost lock. */
function mayStartLater(error: unknown, { oncePer }: WithLockOptions): boolean {
  return isInterruption(error) || isStoreFull(error) || (oncePer !== undefined && hasCode(error, 'LOCK_LOST'));
}
