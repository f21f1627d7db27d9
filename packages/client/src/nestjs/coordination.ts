import { Logger } from '@nestjs/common';
import type { BeforeApplicationShutdown, OnApplicationShutdown } from '@nestjs/common';
import type { RaftdbClient } from '../client.js';
import { PendingTasks } from '../lifetime/pending-tasks.js';
import { Scope } from '../lifetime/scope.js';
import { asSentence, messageOf } from '../message-of.js';
import { isInterruption, isLocalShutdown } from '../requests/verdict.js';
import type { Cancel, Runtime } from '../runtime.js';
import { WatchCache } from '../watching/watch-cache.js';
import { ScheduledCalls } from './call.js';
import type { Call } from './call.js';
import { followKeys, logFailure } from './followed-keys.js';
import { JobRunner } from './job-runner.js';
import { Leadership } from './leadership.js';
import type { Candidacy } from './leadership.js';
import { LockedCalls } from './locked-calls.js';
import { metadata } from './metadata.js';
import { lacks, lifecycleOf, runMocked } from './mock-client.js';
import { Outage } from './outage.js';
import { shutdownError } from './shutdown-order.js';

/** A change of one key. */
export interface KeyChange<Value = unknown> {
  /** The key that has changed. */
  readonly key: string;
  /** The new value, or undefined after a deletion. */
  readonly value: Value | undefined;
  /** The revision of the change. */
  readonly revision: number;
}

export interface KeyChangeOptions {
  /** Delivers the existing keys first. */
  readonly initial?: boolean;
}

/** What a method with `@LeaderOnly` or `@OnKeyChange` asks for. */
export type Duty =
  | ({ readonly kind: 'leader' } & Candidacy)
  | { readonly kind: 'changes'; readonly prefix: string; readonly options: KeyChangeOptions };

/** Metadata key of the list of a method's {@link Duty}s. */
export const DUTIES = 'raftdb-client/nestjs/duties';

/** The duties of a method, in the order of their decorators. */
export function dutiesOf(method: object): readonly Duty[] {
  return (metadata.getMetadata(DUTIES, method) ?? []) as readonly Duty[];
}

/** How long startup waits for watches and elections, in milliseconds. An outage must not keep an application down. */
export const startupMsMax = 5000;

/** How long into a shutdown the requests in progress can still acquire locks, in milliseconds. */
const graceMs = 5000;

/** Does what the decorators of an application say. */
export class Coordination implements BeforeApplicationShutdown, OnApplicationShutdown {
  private readonly logger = new Logger('Raftdb');
  /** Ends when shutdown begins, or with the client: an attached one is closed without a shutdown of Nest. */
  private readonly serving: Scope;
  /** Ends when the requests in progress have had their time. */
  private readonly draining: Scope;
  private cancelGrace: Cancel | undefined;
  private readonly leaderships = new Map<string, Leadership>();
  private readonly pendingTasks = new PendingTasks();
  private readonly outage: Outage;
  readonly scheduled = new ScheduledCalls();
  readonly locks: LockedCalls;
  readonly jobs: JobRunner;
  readonly runtime: Runtime;

  constructor(private readonly client: RaftdbClient) {
    this.runtime = lifecycleOf(client).runtime;
    this.serving = new Scope(this.runtime, [lifecycleOf(client).work.signal]);
    this.draining = new Scope(this.runtime);
    this.outage = new Outage(client, this.logger, this.serving);
    this.locks = new LockedCalls(client, this.outage, this.serving, this.draining);
    this.jobs = new JobRunner(client, this.outage, this.serving.child());
  }

  /** Lets the work end in order, while the application still answers requests. */
  async beforeApplicationShutdown(): Promise<void> {
    this.serving.end(shutdownError());
    this.cancelGrace ??= this.draining.setTimer(() => {
      this.draining.end(this.serving.reason);
    }, graceMs);
    await Promise.all([this.pendingTasks.ended(), this.locks.ended(), this.jobs.ended()]);
  }

  onApplicationShutdown(): void {
    this.cancelGrace?.();
  }

  /** Whether elections and listeners have started within {@link startupMsMax}. */
  startsInTime(starts: readonly Promise<unknown>[]): Promise<boolean> {
    return new Scope(this.runtime).settlesWithin(Promise.all(starts), startupMsMax);
  }

  /** Joins an election. Resolves when its first attempt has an outcome. */
  async join(election: Candidacy): Promise<void> {
    if (!lacks(this.client, 'elect')) {
      await this.leadershipOf(election).decided;
    }
  }

  /** See `LeaderOnly`. */
  async ifLeading(election: Candidacy, { isTimed, work }: Call): Promise<unknown> {
    if (lacks(this.client, 'elect')) {
      return runMocked(this.client, election.name, work);
    }
    const leadership = this.leadershipOf(election);
    const waitMs = startupMsMax - (this.runtime.nowMs() - leadership.joinedMs);
    if (!isTimed && !leadership.isDecided && waitMs > 0) {
      await new Scope(this.runtime).settlesWithin(leadership.decided, waitMs);
    }
    try {
      return await leadership.run(work);
    } catch (error) {
      if (isTimed && isLocalShutdown(error)) {
        return undefined;
      }
      if (!isTimed || !isInterruption(error)) {
        throw error;
      }
      void this.outage.over(error);
      return undefined;
    }
  }

  /** Takes part in the election from now on. */
  private leadershipOf(candidacy: Candidacy): Leadership {
    const { name } = candidacy;
    const known = this.leaderships.get(name);
    if (known !== undefined) {
      return known;
    }
    const leadership = new Leadership(this.client, this.serving.child(), candidacy);
    this.leaderships.set(name, leadership);
    void this.pendingTasks.add(leadership.stand(this.outage.logElectionError.bind(this.outage, name)));
    return leadership;
  }

  /**
   * Tells of every change, in order and none twice. If changes were missed, it tells what has become of the keys.
   * Resolves when the watch is established or was refused once.
   */
  async tellChanges(
    { prefix, options }: Extract<Duty, { kind: 'changes' }>,
    who: string,
    tell: (change: KeyChange) => unknown,
  ): Promise<void> {
    if (lacks(this.client, 'watch')) {
      return;
    }
    let isTold = options.initial === true;
    const scope = this.serving.child();
    const cache = new WatchCache(this.runtime);
    const tellEach = async (keys: readonly string[]): Promise<void> => {
      for (const key of keys) {
        if (scope.isEnded) {
          return;
        }
        try {
          const { value, modRevision: revision } = cache.getItem(key) ?? {
            value: undefined,
            modRevision: cache.revision,
          };
          await tell({ key, value, revision });
        } catch (error) {
          const stack = error instanceof Error ? error.stack : undefined;
          this.logger.error(`${who} failed for ${key}: ${messageOf(error)}`, stack);
        }
      }
    };
    await new Promise<void>((resolve) => {
      const onError = (error: unknown): void => {
        logFailure(this.logger, loop, error, (reason) => `${who}: ${asSentence(reason)} Retrying.`);
        if (!isInterruption(error)) {
          resolve();
        }
      };
      const loop = lifecycleOf(this.client).startLoop(scope, {
        kind: 'watch',
        name: prefix,
        isPersistent: true,
        onError,
        onRecovered: () => {
          this.logger.log(`${who} receives changes again.`);
        },
      });
      const onEvent = async (changed: readonly string[]): Promise<void> => {
        if (isTold) {
          await this.pendingTasks.add(tellEach(changed));
        }
        isTold = true;
        resolve();
      };
      void followKeys(this.client, cache, { selected: { prefixes: prefix }, scope, loop, onEvent }).then(resolve);
    });
  }
}
