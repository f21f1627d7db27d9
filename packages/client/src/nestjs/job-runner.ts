import { Logger } from '@nestjs/common';
import type { RaftdbClient } from '../client.js';
import { errorTextOf } from '../jobs/error-text.js';
import { missedRunErrorName } from '../jobs/job-term.js';
import type { JobRun } from '../jobs/schedule-options.js';
import { PendingTasks } from '../lifetime/pending-tasks.js';
import { Scope } from '../lifetime/scope.js';
import type { HeldLock } from '../locking/lock.js';
import { CallQueue } from './call-queue.js';
import { runHolding } from './held-lock.js';
import type { JobMethod } from './job-methods.js';
import { completeLock, lacks, lifecycleOf } from './mock-client.js';
import type { Outage } from './outage.js';
import { shutdownError } from './shutdown-order.js';

/** How long the other modules' shutdown hooks wait for interrupted jobs. Some jobs end only through those hooks. */
const stepMsMax = 5000;

/** Schedules the methods with `@Job`, and interrupts them and those of `schedule()` at a shutdown. */
export class JobRunner {
  private readonly logger = new Logger('Raftdb');
  private readonly pendingTasks = new PendingTasks();

  constructor(
    private readonly client: RaftdbClient,
    private readonly outage: Outage,
    private readonly scope: Scope,
  ) {}

  /** @throws TypeError if two jobs have one name, or one has invalid options. None of them runs then. */
  start(jobs: readonly JobMethod[]): void {
    requireUniqueNames(jobs);
    if (lacks(this.client, 'schedule')) {
      return;
    }
    try {
      jobs.forEach(this.schedule.bind(this));
    } catch (error) {
      this.scope.end(shutdownError());
      throw error;
    }
  }

  /** Aborts the signals of the runs, starts no more, and gives each the time to finish its step. */
  async interrupt(): Promise<void> {
    const { jobs, pendingJobs, runtime } = lifecycleOf(this.client);
    this.scope.end(shutdownError());
    jobs.end(shutdownError());
    if (!pendingJobs.isIdle) {
      await new Scope(runtime).settlesWithin(pendingJobs.ended(), stepMsMax);
    }
  }

  ended(): Promise<void> {
    return this.pendingTasks.ended();
  }

  private schedule(job: JobMethod): void {
    const { client } = this;
    const { name } = job;
    const scope = this.scope.child();
    const onError = this.outage.logElectionError.bind(this.outage, name);
    const loop = lifecycleOf(client).startLoop(scope, { kind: 'election', name, isPersistent: true, onError });
    const options = { ...job.options, signal: scope.signal, loop, onError: this.warnIfMissed.bind(this) };
    // A job that is turned off ends at once, and must not stay in `backgroundStatus()`.
    void this.pendingTasks.add(client.schedule(name, options, this.attempt.bind(this, job))).then(() => {
      scope.end();
    });
  }

  /** The errors of the store go to the loop, and `attempt` logs those of the method. */
  private warnIfMissed(error: unknown): void {
    if (error instanceof Error && error.name === missedRunErrorName) {
      this.logger.warn(error.message);
    }
  }

  private async attempt({ name, who, work }: JobMethod, given: HeldLock, run: JobRun): Promise<void> {
    const { client, scope, logger } = this;
    const held = completeLock(client, name, given);
    const nested = new CallQueue(scope.runtime);
    try {
      await runHolding({ held, client, nested, isExclusive: true }, () => work(held, run));
    } catch (error) {
      const what = `Attempt ${run.attempt} of ${name} (${who}), due at ${run.dueAt.toISOString()},`;
      if (scope.isEnded) {
        logger.log(`${what} was interrupted by the shutdown.`);
      } else {
        logger.error(`${what} failed: ${errorTextOf(error)}`, error instanceof Error ? error.stack : undefined);
      }
      throw error;
    } finally {
      await nested.drained();
    }
  }
}

function requireUniqueNames(jobs: readonly JobMethod[]): void {
  const methods = new Map<string, string>();
  for (const { name, who } of jobs) {
    const other = methods.get(name);
    if (other !== undefined) {
      throw new TypeError(
        `${other} and ${who} both declare the job ${JSON.stringify(name)}. Give each job its own name, and provide its class in only one module.`,
      );
    }
    methods.set(name, who);
  }
}
