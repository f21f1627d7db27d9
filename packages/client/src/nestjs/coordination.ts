import { Inject, Injectable, Logger } from '@nestjs/common';
import type { BeforeApplicationShutdown, OnApplicationBootstrap } from '@nestjs/common';
import { DiscoveryService, MetadataScanner } from '@nestjs/core';
import { RaftdbClient } from '../client.js';
import { RaftdbError } from '../errors.js';
import { messageOf } from '../message-of.js';
import { pause } from '../pause.js';
import { isOutage } from '../requester.js';
import { Running } from '../running.js';
import { KeyCopy } from '../watching/key-copy.js';
import { tellTimersApart } from './call.js';
import type { Call } from './call.js';
import { failurePauseMs, followKeys } from './followed-keys.js';
import { Leadership } from './leadership.js';
import { LockedCalls } from './locked-calls.js';
import { metadata } from './metadata.js';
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

type Instance = Readonly<Record<string, unknown>>;

/** Pause before an application stands for election again, in milliseconds. */
const retryPauseMs = 1000;

/** Does what the decorators of an application say. */
@Injectable()
export class Coordination implements OnApplicationBootstrap, BeforeApplicationShutdown {
  private readonly logger = new Logger('Raftdb');
  private readonly ending = new AbortController();
  private readonly leaderships = new Map<string, Leadership>();
  private readonly running = new Running();
  private readonly outage: Outage;
  readonly locks: LockedCalls;

  constructor(
    @Inject(RaftdbClient) private readonly client: RaftdbClient,
    @Inject(DiscoveryService) private readonly discovery: DiscoveryService,
    @Inject(MetadataScanner) private readonly scanner: MetadataScanner,
  ) {
    this.outage = new Outage(client, this.logger, this.ending.signal);
    this.locks = new LockedCalls(client, this.outage, this.ending.signal);
  }

  onApplicationBootstrap(): void {
    const begun = new Set<unknown>();
    for (const wrapper of [...this.discovery.getProviders(), ...this.discovery.getControllers()]) {
      const instance: unknown = wrapper.instance;
      // An alias has the instance of another provider.
      if (typeof instance === 'object' && instance !== null && !begun.has(instance)) {
        begun.add(instance);
        this.begin(instance as Instance, wrapper.isDependencyTreeStatic() && !wrapper.isTransient);
      }
    }
  }

  /** Lets the work end in order, while the application still answers requests. */
  async beforeApplicationShutdown(): Promise<void> {
    this.ending.abort(new RaftdbError('The application ends.', { code: 'SHUTTING_DOWN', status: null }));
    await Promise.all([this.running.ended(), this.locks.ended()]);
  }

  /** See `LeaderOnly`. */
  async ifLeading(election: Election, { isTimed, work }: Call): Promise<unknown> {
    try {
      return await this.leadershipOf(election).run(work);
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

  /** @param isSingleton - Otherwise there is no instance yet that could hear of changes, only one with the methods of the class. */
  private begin(instance: Instance, isSingleton: boolean): void {
    for (const name of this.scanner.getAllMethodNames(Object.getPrototypeOf(instance) as object)) {
      const method = instance[name];
      if (typeof method !== 'function') {
        continue;
      }
      tellTimersApart(instance, name, method);
      for (const duty of dutiesOf(method)) {
        const who = `${instance.constructor.name}.${name}`;
        if (duty.kind === 'leader') {
          this.leadershipOf(duty);
        } else if (isSingleton) {
          const tell = (change: KeyChange): unknown => (method as (heard: KeyChange) => unknown).call(instance, change);
          this.tellChanges(duty, who, tell);
        } else {
          this.logger.warn(`${who} hears of no changes: its class has an instance for each request or user.`);
        }
      }
    }
  }

  /** Tells of every change, in order and none twice. If changes were missed, it tells what has become of the keys. */
  private tellChanges(
    { prefix, options }: Extract<Duty, { kind: 'changes' }>,
    who: string,
    tell: (change: KeyChange) => unknown,
  ): void {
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
    void followKeys(this.client, copy, {
      prefix,
      signal: this.ending.signal,
      onEvent: async (changed) => {
        if (isTold) {
          await this.running.add(tellEach(changed));
        }
        isTold = true;
      },
      onError: (error) => {
        this.logger.error(`${who}: ${messageOf(error)} Trying again.`);
      },
    });
  }

  /** Stands for election until the application ends, and again after errors. */
  private async keepStanding(name: string, leadership: Leadership): Promise<void> {
    const { signal } = this.ending;
    const isOver = (): boolean => signal.aborted;
    while (!isOver()) {
      let pauseMs = retryPauseMs;
      try {
        await leadership.stand(signal);
      } catch (error) {
        if (isOutage(error)) {
          await this.outage.over(error);
        } else {
          this.logger.error(`The election ${name}: ${messageOf(error)} Trying again.`);
          pauseMs = failurePauseMs;
        }
      }
      await pause(pauseMs, signal).catch(() => undefined);
    }
  }
}
