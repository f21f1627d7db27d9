import { Module } from '@nestjs/common';
import type { DynamicModule } from '@nestjs/common';
import { AuthModule } from './services/auth/auth.module.js';
import { BackupModule } from './http/routes/backup/backup.module.js';
import { ClusterModule } from './cluster/cluster.module.js';
import { configModule } from './config/config.module.js';
import type { Settings } from './config/table/settings.js';
import { ConsensusModule, groundOf } from './consensus/consensus.module.js';
import { HealthModule } from './http/routes/health/health.module.js';
import { HttpModule } from './http/http.module.js';
import { LeaseModule } from './http/routes/lease/lease.module.js';
import { LockModule } from './http/routes/lock/lock.module.js';
import { MetricsModule } from './metrics/metrics.module.js';
import { KeyModule } from './http/routes/kv/key.module.js';
import type { NodeTls } from './tls/node-tls.js';
import { TlsModule } from './tls/tls.module.js';
import { TokenModule } from './http/routes/token/token.module.js';
import { TxnModule } from './http/routes/kv/txn.module.js';
import { WatchModule } from './http/routes/watch/watch.module.js';

/** One node. */
@Module({})
export class AppModule {
  static register(settings: Settings, tls: NodeTls, ground = groundOf(settings)): DynamicModule {
    return {
      module: AppModule,
      imports: [
        configModule(settings),
        ConsensusModule.register(settings, tls, ground),
        TlsModule.register(tls),
        MetricsModule,
        HttpModule,
        AuthModule,
        KeyModule,
        TxnModule,
        LeaseModule,
        LockModule,
        WatchModule,
        BackupModule,
        ClusterModule,
        TokenModule,
        HealthModule,
      ],
    };
  }
}
