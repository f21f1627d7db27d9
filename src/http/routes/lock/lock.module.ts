import { Module } from '@nestjs/common';
import { HttpModule } from '../../http.module.js';
import { LeaseModule } from '../lease/lease.module.js';
import { Metrics } from '../../../metrics/metrics.js';
import { LockWaits } from '../../../services/lock/lock-waits.js';
import { LockController } from './lock.controller.js';
import { LockService } from '../../../services/lock/lock.service.js';

/** `/lock`. The application provides RaftService and KeyValueStore globally. */
@Module({ imports: [HttpModule, LeaseModule], controllers: [LockController], providers: [LockWaits, LockService] })
export class LockModule {
  constructor(metrics: Metrics, service: LockService) {
    metrics.onScrape(() => {
      metrics.lockWaits.set(service.waitingCount);
    });
  }
}
