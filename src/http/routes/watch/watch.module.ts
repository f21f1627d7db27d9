import { Module } from '@nestjs/common';
import { HttpModule } from '../../http.module.js';
import { Metrics } from '../../../metrics/metrics.js';
import { WatchBegin } from '../../../services/watch/watch-begin.js';
import { WatchController } from './watch.controller.js';
import { WatchService } from '../../../services/watch/watch.service.js';

/** `/watch`. The application provides RaftService and KeyValueStore globally. */
@Module({ imports: [HttpModule], controllers: [WatchController], providers: [WatchBegin, WatchService] })
export class WatchModule {
  constructor(metrics: Metrics, service: WatchService) {
    metrics.onScrape(() => {
      metrics.watches.set(service.readerCount);
    });
  }
}
