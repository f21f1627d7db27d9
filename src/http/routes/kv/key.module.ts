import { Module } from '@nestjs/common';
import { HttpModule } from '../../http.module.js';
import { Metrics } from '../../../metrics/metrics.js';
import { KeyValueStore } from '../../../state-machine/index.js';
import { KeyController } from './key.controller.js';
import { KeyService } from '../../../services/kv/key.service.js';

/** `/key`. The application provides RaftService and KeyValueStore globally. */
@Module({ imports: [HttpModule], controllers: [KeyController], providers: [KeyService] })
export class KeyModule {
  constructor(metrics: Metrics, store: KeyValueStore) {
    metrics.onScrape(() => {
      metrics.keys.set(store.keyCount);
      metrics.historyBytes.set(store.historyBytes);
      metrics.historyOldest.set(store.oldestRevision);
    });
  }
}
