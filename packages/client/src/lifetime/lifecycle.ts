import { RaftdbError } from '../errors.js';
import type { Runtime } from '../runtime.js';
import { BackgroundLoop } from './background-loop.js';
import type { BackgroundOptions } from './background-loop.js';
import { PendingTasks } from './pending-tasks.js';
import { Scope } from './scope.js';

/** How long a shutdown waits while no release succeeds, in milliseconds. It outlasts a leader election, but not an outage. */
const cleanUpMsMax = 3000;

/** The root scopes of a client, and the order in which it closes. */
export class Lifecycle {
  /** Ends when `close()` is called. Locks, elections, leases, watches and copies are its children. */
  readonly work: Scope;
  /** Ends with {@link work}, or earlier when a Nest application begins to shut down. */
  readonly jobs: Scope;
  readonly pendingJobs = new PendingTasks();
  /** Ends once all work has finished. Requests are sent until then. */
  readonly requests: Scope;
  /** The background work that has a status. */
  readonly loops = new Set<BackgroundLoop>();
  private readonly pendingTasks = new PendingTasks();
  private lastReleaseMs = -Infinity;

  /** @param hasChangingToken - See {@link BackgroundOptions}. */
  constructor(
    readonly runtime: Runtime,
    readonly hasChangingToken = false,
    private readonly limitsTokenWait = false,
  ) {
    this.work = new Scope(runtime);
    this.jobs = this.work.child();
    this.requests = new Scope(runtime);
  }

  /** Runs `work` in a scope that ends with the signal or the client. {@link close} waits for it. */
  run<Result>(signal: AbortSignal | undefined, work: (scope: Scope) => Promise<Result>): Promise<Result> {
    return this.pendingTasks.add(this.work.child(signal).run(work));
  }

  /** As {@link run}, in a scope that also ends with {@link jobs}. */
  runJob(signal: AbortSignal | undefined, job: (scope: Scope) => Promise<void>): Promise<void> {
    return this.pendingTasks.add(this.pendingJobs.add(this.jobs.child(signal).run(job)));
  }

  /** A loop that is listed in {@link loops} until its scope ends. */
  startLoop(scope: Scope, options: BackgroundOptions): BackgroundLoop {
    const { hasChangingToken, limitsTokenWait } = this;
    const loop = new BackgroundLoop(scope, { ...options, hasChangingToken, outlastsLateToken: !limitsTokenWait });
    this.loops.add(loop);
    scope.own(() => this.loops.delete(loop));
    return loop;
  }

  /**
   * Runs requests that release something, also while the client closes.
   *
   * @param owner - Once it has ended, somebody is waiting to stop, and the scope of `requests` ends after a few seconds without any success.
   */
  cleanUp<Result>(owner: Scope, requests: (scope: Scope) => Promise<Result>): Promise<Result> {
    const scope = this.requests.child();
    const giveUp = (): void => {
      const leftMs = this.lastReleaseMs + cleanUpMsMax - this.runtime.nowMs();
      if (leftMs > 0) {
        scope.setTimer(giveUp, leftMs);
        return;
      }
      const message = `No node confirmed a release for ${cleanUpMsMax} ms during the shutdown. It takes effect when the ttl expires.`;
      scope.end(new RaftdbError(message, { code: 'SHUTTING_DOWN', status: null }));
    };
    scope.own(owner.onEnd(() => scope.setTimer(giveUp, cleanUpMsMax)));
    return this.pendingTasks.add(
      scope.run(async () => {
        const result = await requests(scope);
        this.lastReleaseMs = this.runtime.nowMs();
        return result;
      }),
    );
  }

  /** Aborts all work, waits for it and its releases, and then ends the remaining requests. */
  async close(): Promise<void> {
    const reason = new RaftdbError('The client was closed.', { code: 'SHUTTING_DOWN', status: null });
    this.work.end(reason);
    while (!this.pendingTasks.isIdle) {
      await this.pendingTasks.ended();
    }
    this.requests.end(reason);
  }
}
