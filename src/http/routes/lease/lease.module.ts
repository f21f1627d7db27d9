import { Module } from '@nestjs/common';
import { HttpModule } from '../../http.module.js';
import { Metrics } from '../../../metrics/metrics.js';
import { KeyValueStore } from '../../../state-machine/index.js';
import { LeaseCommands } from '../../../services/lease/lease-commands.js';
import { LeaseController } from './lease.controller.js';
import { LeaseService } from '../../../services/lease/lease.service.js';

/** `/lease`. The application provides RaftService and KeyValueStore globally. */
@Module({
  imports: [HttpModule],
  controllers: [LeaseController],
  providers: [LeaseService, LeaseCommands],
  exports: [LeaseCommands],
})
export class LeaseModule {
  constructor(metrics: Metrics, store: KeyValueStore) {
    metrics.onScrape(() => {
      metrics.leases.set(store.leaseCount);
    });
  }
}
