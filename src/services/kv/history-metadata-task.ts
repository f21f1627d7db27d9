import { Inject, Injectable } from '@nestjs/common';
import { SETTINGS } from '../../platform/config/config.module.js';
import type { Settings } from '../../platform/config/table/settings.js';
import { RaftService } from '../../consensus/raft.service.js';
import { Periodic } from '../../platform/lifecycle/periodic-task.js';
import type { PeriodicTask } from '../../platform/lifecycle/periodic-task.js';
import { KeyValueStore } from '../../state-machine/index.js';
import { Gateway } from '../gateway/gateway.js';

/** The recorded wall-clock offset is corrected only if it is off by more than this many milliseconds. */
const toleranceMs = 1000;

/**
 * On the leader, replicates the size limit of the history and the offset between log time and the wall clock.
 *
 * A new offset is proposed only after another write, so that an idle cluster writes nothing. It applies to all writes
 * since the start of the term or since the recorded offset was last accurate, whichever is later.
 */
@Injectable()
@Periodic({ stage: 'member' })
export class HistoryMetadataTask implements PeriodicTask {
  readonly intervalMs = 1000;
  /** The last revision at which the recorded offset was accurate. */
  private accurateRevision = 0;

  constructor(
    private readonly raft: RaftService,
    private readonly gateway: Gateway,
    private readonly store: KeyValueStore,
    @Inject(SETTINGS) private readonly settings: Settings,
  ) {}

  async run(): Promise<void> {
    const time = this.raft.leaderTime;
    if (time === null) {
      return;
    }
    const bytesMax = this.bytesMax();
    const recorded = this.store.peek().keyspace.history;
    const epochMs = Math.max(0, Math.round(Date.now() - time.logMs));
    const revision = this.store.revision();
    const isAccurate = recorded.epochMs !== null && Math.abs(recorded.epochMs - epochMs) <= toleranceMs;
    const sinceRevision = Math.max(time.sinceRevision, this.accurateRevision);
    if (isAccurate) {
      this.accurateRevision = revision;
    }
    if (recorded.bytesMax === bytesMax && (isAccurate || revision === sinceRevision)) {
      return;
    }
    const command = { kind: 'history', bytesMax, sinceRevision, epochMs } as const;
    const options = { timeoutMs: 2 * this.settings.electionTimeoutMs };
    await this.gateway.proposeOwn({ command }, options, { noted: () => undefined }).catch(() => {
      // The next run tries again, if this node still leads.
    });
  }

  /** This node's setting. Unless it was set explicitly, it is capped by the member with the least memory. */
  private bytesMax(): number {
    const { historyBytesMax, isHistorySizeGiven } = this.settings;
    const { lowest } = this.store.peek().quota.capacities;
    return isHistorySizeGiven || lowest === null ? historyBytesMax : Math.min(historyBytesMax, lowest.historyBytes);
  }
}
