import { Injectable, Logger } from '@nestjs/common';
import { Backoff } from '../shared/lib/backoff.js';
import { Periodic } from '../platform/lifecycle/periodic-task.js';
import type { PeriodicTask } from '../platform/lifecycle/periodic-task.js';
import { Clock } from './ports/clock.port.js';
import { LogStore, unprotected } from './ports/log-store.port.js';
import type { Protection } from './ports/log-store.port.js';
import { isOutage } from './ports/outage.js';
import { StateMachine } from './ports/state-machine.port.js';
import type { LogIndex } from '../raft/index.js';
import { Replica } from './replica.js';
import { PurgeSteps } from './purge-steps.js';

/** The shortest rest after a round, which takes a snapshot and can change the leader. The erases meanwhile share the next one. */
const restMsMin = 10_000;

/** A member rests as long as its snapshot and purge took, and this many times as long as scrubs like its own take on all members. */
const restRatio = 2;

/** Between attempts at what is postponed, and between those that fail in a turn, for which the leader may have changed. */
const pauses = { firstMs: 2000, maxMs: 30_000 };
const turnPauses = { firstMs: restMsMin, maxMs: 10 * 60_000 };

/** Removes erased values from the storage in rounds of a snapshot, a purge and a scrub, until no remnants are left (ADR 41). */
@Injectable()
@Periodic({ stage: 'member' })
export class StoragePurger implements PeriodicTask {
  readonly intervalMs = 1000;
  private readonly logger = new Logger('Storage');
  private readonly backoff = new Backoff(pauses, Math);
  private readonly turnBackoff = new Backoff(turnPauses, Math);
  /** The erase of the latest round; when a round for a later one may begin, and when one for the same. */
  private tried = { index: 0, nextMs: 0, againMs: 0 };
  /** Whether the scrub waits for older transactions. A further purge would make it wait for newer ones, possibly forever. */
  private isHeldUp = false;
  private reported: readonly string[] = [];

  constructor(
    private readonly replica: Replica,
    private readonly log: LogStore,
    private readonly stateMachine: StateMachine,
    private readonly steps: PurgeSteps,
    private readonly clock: Clock,
  ) {}

  async run(signal: AbortSignal): Promise<void> {
    const { node } = this.replica;
    const { erasedIndex } = this.protection;
    const index = this.isHeldUp ? this.tried.index : Math.max(erasedIndex, this.stateMachine.erasedIndex);
    if (node === null || !this.isDue(index)) {
      return;
    }
    const sinceMs = this.clock.nowMs();
    let [restMs, pauseMs] = [0, this.backoff.nextMs()];
    try {
      if (index > erasedIndex) {
        await this.steps.awaitPurgePoint(node, index, signal);
      }
      const isScrubDue = await this.log.purge(index);
      this.isHeldUp = !isScrubDue && this.protection.hasRemnants;
      restMs = this.clock.nowMs() - sinceMs;
      const turnMs = isScrubDue ? await this.steps.scrub(node, signal) : null;
      if (turnMs !== null) {
        restMs = Math.max(restMs, restRatio * node.core.state.configuration.members.length * turnMs);
        pauseMs = Math.max(restMs, this.turnBackoff.nextMs());
      }
    } catch (error) {
      // The replica notices an outage by itself. A reload, like a shutdown, may close the tables under a purge.
      if (!isOutage(error) && !signal.aborted && this.replica.node === node) {
        throw error;
      }
    }
    const nowMs = this.clock.nowMs();
    this.tried = { index, nextMs: nowMs + Math.max(restMsMin, restMs), againMs: nowMs + pauseMs };
    this.report();
  }

  private get protection(): Protection {
    return this.log.protection ?? unprotected;
  }

  private isDue(index: LogIndex): boolean {
    const { erasedIndex, hasRemnants, remnants } = this.protection;
    const isNew = index > this.tried.index;
    if (isNew) {
      this.backoff.reset();
    }
    if (!hasRemnants) {
      this.turnBackoff.reset();
    }
    const isUnfinished = index > erasedIndex || hasRemnants || remnants.length > 0;
    return isUnfinished && this.clock.nowMs() >= (isNew ? this.tried.nextMs : this.tried.againMs);
  }

  private report(): void {
    const { remnants } = this.protection;
    for (const line of remnants.filter((each) => !this.reported.includes(each))) {
      this.logger.warn(line);
    }
    this.reported = remnants;
  }
}
