import { Inject, Injectable } from '@nestjs/common';
import { SETTINGS } from '../../config/config.module.js';
import type { Settings } from '../../config/table/settings.js';
import { RaftService } from '../../consensus/raft.service.js';
import { historyLevel, KeyValueStore } from '../../state-machine/index.js';
import { Watch } from '../call/watch.js';
import { Gateway } from '../gateway/gateway.js';

/** Pause between two looks, in milliseconds. */
const intervalMs = 1000;

/** Smallest difference between clocks that is noted, in milliseconds. */
const toleranceMs = 1000;

/**
 * Lets the leader write into the log how much history is kept, and what time of day it is.
 *
 * The time is written only after another write, so that an idle cluster writes nothing. It holds for all writes since the term began, or
 * since the clock was right last.
 */
@Injectable()
export class HistoryNotes extends Watch {
  /** The last revision at which the noted time was right. */
  private rightRevision = 0;

  constructor(
    private readonly raft: RaftService,
    private readonly gateway: Gateway,
    private readonly store: KeyValueStore,
    @Inject(SETTINGS) private readonly settings: Settings,
  ) {
    super();
  }

  start(): void {
    this.lookEvery(intervalMs);
  }

  protected override async lookOnce(): Promise<void> {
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
      // The next look tries again, if this node still leads.
    });
  }

  /** The setting of this node; its default yields to a member with less memory. */
  private bytesMax(): number {
    const { historyBytesMax, isHistorySizeGiven } = this.settings;
    const { lowest } = this.store.peek().quota.capacities;
    return isHistorySizeGiven || lowest === null ? historyBytesMax : Math.min(historyBytesMax, lowest.historyBytes);
  }
}
