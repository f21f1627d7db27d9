import { Injectable, Logger } from '@nestjs/common';
import { RaftdbClient } from 'raftdb-client';
import type { HeldLock, JobRun } from 'raftdb-client';
import { Job } from 'raftdb-client/nestjs';

/** One replica writes a report each night. If none is running at that time, the next one to start writes it. */
@Injectable()
export class DailyReport {
  private readonly logger = new Logger('Report');

  constructor(private readonly store: RaftdbClient) {}

  @Job('jobs/daily-report', { cron: process.env.REPORT_TIME ?? '0 2 * * *', timeZone: 'UTC', ttl: '5s' })
  async write(held: HeldLock, { dueAt }: JobRun): Promise<void> {
    // A run that is caught up can start on a later day.
    const key = `reports/${dueAt.toISOString().slice(0, 10)}`;
    const orders = await this.store.count('orders/done/', { signal: held.signal });
    // A replica can crash after this write and before its run is recorded. The run is then repeated, and this condition fails.
    const { succeeded } = await held.txn({
      if: [{ key, exists: false }],
      then: [{ op: 'put', key, value: { orders, by: process.pid } }],
    });
    this.logger.log(succeeded ? `${key} has ${orders} orders` : `${key} already exists`);
  }
}
