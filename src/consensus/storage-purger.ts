import { Injectable, Logger } from '@nestjs/common';
import { Backoff } from '../shared/lib/backoff.js';
import { Periodic } from '../platform/lifecycle/periodic-task.js';
import type { PeriodicTask } from '../platform/lifecycle/periodic-task.js';
import { Clock } from './ports/clock.port.js';
import { LogStore, unprotected } from './ports/log-store.port.js';
import { isOutage } from './ports/outage.js';
import type { LogIndex } from '../raft/index.js';
import { Replica } from './replica.js';

/** Between attempts at what is postponed. Each can hold up the node's writes for a moment. */
const pauses = { firstMs: 2000, maxMs: 30_000 };

/** Purges the storage after each erase, and repeats that until no remnants are left. */
@Injectable()
@Periodic({ stage: 'member' })
export class StoragePurger implements PeriodicTask {
  readonly intervalMs = 1000;
  private readonly logger = new Logger('Storage');
  private readonly backoff = new Backoff(pauses, Math);
  private tried: { readonly index: LogIndex; readonly againMs: number } = { index: 0, againMs: 0 };
  private reported: readonly string[] = [];

  constructor(
    private readonly replica: Replica,
    private readonly log: LogStore,
    private readonly clock: Clock,
  ) {}

  async run(signal: AbortSignal): Promise<void> {
    const { node } = this.replica;
    const index = node?.loop.purgeIndex;
    if (index === undefined || !this.isDue(index)) {
      return;
    }
    try {
      await this.log.purge(index);
    } catch (error) {
      // The replica notices an outage by itself. A reload, like a shutdown, may close the tables under a purge.
      if (!isOutage(error) && !signal.aborted && this.replica.node === node) {
        throw error;
      }
    }
    this.tried = { index, againMs: this.clock.nowMs() + this.backoff.nextMs() };
    const remnants = this.log.protection?.remnants ?? [];
    for (const line of remnants.filter((each) => !this.reported.includes(each))) {
      this.logger.warn(line);
    }
    this.reported = remnants;
  }

  private isDue(index: LogIndex): boolean {
    const { erasedIndex, remnants } = this.log.protection ?? unprotected;
    if (index > this.tried.index) {
      this.backoff.reset();
    }
    const isUnfinished = index > erasedIndex || remnants.length > 0;
    return isUnfinished && (index > this.tried.index || this.clock.nowMs() >= this.tried.againMs);
  }
}
