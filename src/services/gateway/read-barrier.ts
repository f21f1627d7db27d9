import { setImmediate as nextTurn, setTimeout as pause } from 'node:timers/promises';
import { Injectable } from '@nestjs/common';
import { OverloadedError, ReadTimeoutError, StartingError } from '../../consensus/callers/consensus.errors.js';
import { RaftService } from '../../consensus/raft.service.js';
import type { ReadLevel } from '../../consensus/raft.service.js';
import { Scheduler } from '../../consensus/ports/scheduler.port.js';
import { KeyValueStore } from '../../state-machine/index.js';
import { Deadline } from '../context/request-context.js';
import type { RequestContext } from '../context/request-context.js';
import { levelMin } from '../../shared/rules/minimum-level.js';
import { levelRefusal } from './required-level.js';

/** How current the state must be for a read. */
export interface Freshness {
  readonly consistency: ReadLevel;
  /** 0: any revision. */
  readonly minRevision: number;
  /** How many reads share the wait, for the metrics. Default: 1. */
  readonly operations?: number;
}

/** Includes every write that was acknowledged before the read began. */
export const linearizable: Freshness = { consistency: 'consistent', minRevision: 0 };

/** Whatever this node has applied, without waiting. */
export const local: Freshness = { consistency: 'stale', minRevision: 0 };

/** A leader raises a level below `levelMin` as soon as it is elected. A request waits for that this long, in milliseconds. */
const risingMs = 2000;
const pollingIntervalMs = 20;

/** Waits until the state of this node is current enough for a call. Every method can throw `ConsensusError`. */
@Injectable()
export class ReadBarrier {
  /** Shared by all reads that wait for a busy store. */
  private settling: Promise<void> | null = null;

  constructor(
    private readonly raft: RaftService,
    private readonly store: KeyValueStore,
    private readonly scheduler: Scheduler,
  ) {}

  /** Resolves in the turn in which the store may be read. */
  async wait({ deadline, timeline }: RequestContext, freshness: Freshness): Promise<void> {
    const { consistency, minRevision, operations } = freshness;
    timeline?.enter('read');
    await this.raft.read(
      consistency,
      operations === undefined ? deadline : { timeoutMs: deadline.timeoutMs, operations },
    );
    if (minRevision > 0 && this.raft.status().revision < minRevision) {
      await this.raft.waitForRevision(minRevision, deadline);
    }
    while (this.store.isBusy) {
      const revision = this.store.revision();
      await this.settle();
      // Only if the node has dropped its data meanwhile: the check takes a turn, in which the next large command could begin.
      if (this.store.revision() < revision) {
        await this.raft.read('stale', deadline);
      }
    }
    timeline?.enter('handle');
  }

  /** As {@link wait}, followed by a read whose cost grows with the data. Such reads share the event loop in slices. */
  async scan<T>(context: RequestContext, freshness: Freshness, read: () => T): Promise<T> {
    await this.wait(context, freshness);
    const revision = this.store.revision();
    const attempt = async (): Promise<T> => {
      const isReadable = !this.store.isBusy && this.store.revision() >= revision;
      return isReadable ? read() : this.scan(context, freshness, read);
    };
    return new Promise((resolve, reject) => {
      const run = (): void => {
        resolve(attempt());
      };
      if (this.scheduler.tryRun(run)) {
        return;
      }
      context.timeline?.enter('read');
      const refuse = (): void => {
        this.scheduler.cancel('scan', step);
        reject(new OverloadedError('too many large reads are pending on this node'));
      };
      const timer = setTimeout(refuse, context.deadline.timeoutMs);
      const step = (): void => {
        clearTimeout(timer);
        context.timeline?.enter('handle');
        if (context.deadline.timeoutMs <= 1 || context.isGone()) {
          refuse();
        } else {
          run();
        }
      };
      this.scheduler.enqueue('scan', step);
    });
  }

  /** Resolves when the store can be read without stalling the node, see `KeyValueStore.isBusy`. */
  settle(): Promise<void> {
    return (this.settling ??= this.stepWhileBusy().finally(() => (this.settling = null)));
  }

  /** A linearizable wait before a write. It never ends with TIMEOUT, after which a client must assume that the write may have happened. */
  async catchUp(deadline: Deadline): Promise<void> {
    await this.raft.read('consistent', deadline).catch((error: unknown) => {
      throw error instanceof ReadTimeoutError ? new StartingError('this node has not caught up yet') : error;
    });
  }

  /** Asks the leader before it refuses, since this node may lag. @throws Problem UPGRADE_PENDING. */
  async requireLevel(level: number, deadline: Deadline): Promise<void> {
    if (this.raft.level >= level) {
      return;
    }
    await this.catchUp(deadline);
    const untilMs = performance.now() + Math.min(risingMs, deadline.timeoutMs);
    while (this.raft.level < levelMin && performance.now() < untilMs) {
      await pause(pollingIntervalMs);
    }
    if (this.raft.level < level) {
      throw levelRefusal({ current: this.raft.level, required: level });
    }
  }

  /** Takes steps itself, because a node that has lost its storage stops applying and still serves stale reads. */
  private async stepWhileBusy(): Promise<void> {
    while (this.store.isBusy) {
      await nextTurn();
      this.store.step();
    }
  }
}
