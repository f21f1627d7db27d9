import { Inject, Injectable } from '@nestjs/common';
import { SETTINGS } from '../../config/config.module.js';
import type { Settings } from '../../config/table/settings.js';
import { RaftService } from '../../consensus/raft.service.js';
import { Periodic } from '../../lifecycle/periodic-task.js';
import type { PeriodicTask } from '../../lifecycle/periodic-task.js';
import { historyLevel, KeyValueStore } from '../../state-machine/index.js';
import { Gateway } from '../gateway/gateway.js';

/** Smallest difference between clocks that is noted, in milliseconds. */
const toleranceMs = 1000;

/**
 * Lets the leader write into the log how much history is kept, and what time of day it is.
 *
 * The time is written only after another write, so that an idle cluster writes nothing. It holds for all writes since the term began, or
 * since the clock was right last.
 */
@Injectable()
@Periodic({ stage: 'member' })
export class HistoryMetadataTask implements PeriodicTask {
  readonly intervalMs = 1000;
  /** The last revision at which the noted time was right. */
  private rightRevision = 0;

  constructor(
    private readonly raft: RaftService,
    private readonly gateway: Gateway,
    private readonly store: KeyValueStore,
    @Inject(SETTINGS) private readonly settings: Settings,
  ) {}

  async run(): Promise<void> {
    const time = this.raft.leaderTime;
    if (time === null || this.store.level < historyLevel) {
      return;
    }
    const bytesMax = this.bytesMax();
    const noted = this.store.peek().keyspace.history;
    const epochMs = Math.max(0, Math.round(Date.now() - time.logMs));
    const revision = this.store.revision();
    const isRight = noted.epochMs !== null && Math.abs(noted.epochMs - epochMs) <= toleranceMs;
    const sinceRevision = Math.max(time.sinceRevision, this.rightRevision);
    if (isRight) {
      this.rightRevision = revision;
    }
    if (noted.bytesMax === bytesMax && (isRight || revision === sinceRevision)) {
      return;
    }
    const command = { kind: 'history', bytesMax, sinceRevision, epochMs } as const;
    const options = { timeoutMs: 2 * this.settings.electionTimeoutMs };
    await this.gateway.proposeOwn({ command }, options, { noted: () => undefined }).catch(() => {
      // The next run tries again, if this node still leads.
    });
  }

  /** The setting of this node; its default yields to a member with less memory. */
  private bytesMax(): number {
    const { historyBytesMax, isHistorySizeGiven } = this.settings;
    const { lowest } = this.store.peek().quota.capacities;
    return isHistorySizeGiven || lowest === null ? historyBytesMax : Math.min(historyBytesMax, lowest.historyBytes);
  }
}
