import { Logger } from '@nestjs/common';
import type { BeforeApplicationShutdown, OnApplicationShutdown } from '@nestjs/common';
import type { RaftdbClient } from '../client.js';
import { RaftdbError } from '../errors.js';
import { messageOf } from '../message-of.js';
import { pause } from '../pause.js';
import { isOutage, isStoreFull } from '../requester.js';
import { Running } from '../running.js';
import { settlesWithin } from '../settles-within.js';
import { KeyCopy } from '../watching/key-copy.js';
import type { Call } from './call.js';
import { failurePauseMs, followKeys } from './followed-keys.js';
import { Leadership } from './leadership.js';
import { LockedCalls } from './locked-calls.js';
import { metadata } from './metadata.js';
import { lacks, runMocked } from './mock-client.js';
import { Outage } from './outage.js';

/** What has become of a key. */
export interface KeyChange<Value = unknown> {
  readonly key: string;
  /** Undefined: the key is gone. */
  readonly value: Value | undefined;
  readonly revision: number;
}

export interface KeyChangeOptions {
  /** Tells the present keys first. */
  readonly initial?: boolean;
}

interface Election {
  readonly name: string;
  readonly ttl: string | undefined;
}

/** What a method with `@LeaderOnly` or `@OnKeyChange` asks for. */
export type Duty =
  | ({ readonly kind: 'leader' } & Election)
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

/** Pause before an application stands for election again, in milliseconds. */
const retryPauseMs = 1000;

/** Does what the decorators of an application say. */
export class Coordination implements BeforeApplicationShutdown, OnApplicationShutdown {
  private readonly logger = new Logger('Raftdb');
  private readonly ending = new AbortController();
  private readonly graceOver = new AbortController();
  private graceTimer: NodeJS.Timeout | undefined;
  private readonly leaderships = new Map<string, Leadership>();
  private readonly running = new Running();
  private readonly outage: Outage;
  readonly locks: LockedCalls;

  constructor(private readonly client: RaftdbClient) {
    this.outage = new Outage(client, this.logger, this.ending.signal);
    this.locks = new LockedCalls(client, this.outage, this.ending.signal, this.graceOver.signal);
  }

  /** Lets the work end in order, while the application still answers requests. */
  async beforeApplicationShutdown(): Promise<void> {
    this.ending.abort(new RaftdbError('The application is shutting down.', { code: 'SHUTTING_DOWN', status: null }));
    this.graceTimer ??= setTimeout(() => {
      this.graceOver.abort(this.ending.signal.reason);
    }, graceMs);
    await Promise.all([this.running.ended(), this.locks.ended()]);
  }

  onApplicationShutdown(): void {
    clearTimeout(this.graceTimer);
  }

  /** Joins an election. Resolves when its first attempt has an outcome. */
  async join(election: Election): Promise<void> {
    if (!lacks(this.client, 'elect')) {
      await this.leadershipOf(election).decided;
    }
  }

  /** See `LeaderOnly`. */
  async ifLeading(election: Election, { isTimed, work }: Call): Promise<unknown> {
    if (lacks(this.client, 'elect')) {
      return runMocked(this.client, election.name, work);
    }
    const leadership = this.leadershipOf(election);
    const waitMs = startupMsMax - (performance.now() - leadership.joinedMs);
    if (!isTimed && !leadership.isDecided && waitMs > 0) {
      await settlesWithin(leadership.decided, waitMs);
    }
    try {
      return await leadership.run(work);
    } catch (error) {
      if (!isTimed || !isOutage(error)) {
        throw error;
      }
      void this.outage.over(error);
      return undefined;
    }
  }

  /** Takes part in the election from now on. */
  private leadershipOf({ name, ttl }: Election): Leadership {
    const known = this.leaderships.get(name);
    if (known !== undefined) {
      return known;
    }
    const leadership = new Leadership(this.client, name, ttl);
    this.leaderships.set(name, leadership);
    void this.running.add(this.keepStanding(name, leadership));
    return leadership;
  }

  /**
   * Tells of every change, in order and none twice. If changes were missed, it tells what has become of the keys.
   * Resolves when the watch is established or has failed once.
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
    const copy = new KeyCopy();
    const tellEach = async (keys: readonly string[]): Promise<void> => {
      for (const key of keys) {
        try {
          const { value, modRevision: revision } = copy.getItem(key) ?? {
            value: undefined,
            modRevision: copy.revision,
          };
          await tell({ key, value, revision });
        } catch (error) {
          const stack = error instanceof Error ? error.stack : undefined;
          this.logger.error(`${who} failed for ${key}: ${messageOf(error)}`, stack);
        }
      }
    };
    await new Promise<void>((resolve) => {
      void followKeys(this.client, copy, {
        prefix,
        signal: this.ending.signal,
        onEvent: async (changed) => {
          if (isTold) {
            await this.running.add(tellEach(changed));
          }
          isTold = true;
          resolve();
        },
        onError: (error) => {
          this.logger.error(`${who}: ${messageOf(error)} Retrying.`);
          resolve();
        },
      }).then(resolve);
    });
  }

  /** Stands for election until the application ends or the client is closed, and again after errors. */
  private async keepStanding(name: string, leadership: Leadership): Promise<void> {
    const { signal } = this.ending;
    do {
      let pauseMs = retryPauseMs;
      try {
        await leadership.stand(signal, (reason) => {
          if (isStoreFull(reason)) {
            this.outage.warnFull(reason);
          }
        });
        return;
      } catch (error) {
        if (isOutage(error)) {
          await this.outage.over(error);
        } else {
          this.logger.error(`Election ${name} failed: ${messageOf(error)} Retrying.`);
          pauseMs = failurePauseMs;
        }
      }
      await pause(pauseMs, signal).catch(() => undefined);
    } while (!signal.aborted);
  }
}
