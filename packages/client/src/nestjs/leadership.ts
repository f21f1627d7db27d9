import { hostname } from 'node:os';
import type { RaftdbClient } from '../client.js';
import { PendingTasks } from '../lifetime/pending-tasks.js';
import type { Scope } from '../lifetime/scope.js';
import { untilAborted } from '../lifetime/signals.js';
import type { HeldLock } from '../locking/lock.js';
import { CallQueue } from './call-queue.js';
import { runHolding } from './held-lock.js';
import { completeLock, lifecycleOf } from './mock-client.js';

/** What `@LeaderOnly` names. */
export interface Candidacy {
  readonly name: string;
  readonly ttl: string | undefined;
}

/** Takes part in one election for as long as the application runs. */
export class Leadership {
  private held: HeldLock | null = null;
  private readonly pendingTasks = new PendingTasks();
  private readonly nested: CallQueue;
  private readonly undecided: Scope;
  /** Resolves when the first attempt has won, lost or failed. */
  readonly decided: Promise<void>;
  readonly joinedMs: number;

  constructor(
    private readonly client: RaftdbClient,
    private readonly scope: Scope,
    private readonly candidacy: Candidacy,
  ) {
    this.nested = new CallQueue(scope.runtime);
    this.undecided = scope.child();
    this.decided = untilAborted(this.undecided.signal);
    this.joinedMs = scope.runtime.nowMs();
  }

  get isDecided(): boolean {
    return this.undecided.isEnded;
  }

  /** Campaigns until the scope ends or the client is closed, whatever errors occur. */
  async stand(onError: (error: unknown) => void): Promise<void> {
    const { client, scope } = this;
    const { name, ttl } = this.candidacy;
    const decide = (): void => {
      this.undecided.end();
    };
    const report = (error: unknown): void => {
      decide();
      onError(error);
    };
    const loop = lifecycleOf(client).startLoop(scope, { kind: 'election', name, isPersistent: true, onError: report });
    const options = { ttl, value: hostname(), signal: scope.signal, onWait: decide, loop };
    try {
      await client.elect(name, options, (held) => this.lead(completeLock(client, name, held)));
    } catch (error) {
      onError(error);
    } finally {
      scope.end();
    }
  }

  /** Runs `work` if this application leads. @returns Its result; undefined if another one leads. */
  async run(work: () => unknown): Promise<unknown> {
    const { held, client, nested } = this;
    if (held === null || held.signal.aborted) {
      return undefined;
    }
    return this.pendingTasks.add(runHolding({ held, client, nested, isExclusive: false }, work));
  }

  /** Leads until the lock is lost or the application ends. Nobody else leads before the work has ended. */
  private async lead(held: HeldLock): Promise<void> {
    this.held = held;
    this.undecided.end();
    await untilAborted(held.signal);
    this.held = null;
    await this.pendingTasks.ended();
    await this.nested.drained();
  }
}
