import { Module } from '@nestjs/common';
import type { DynamicModule } from '@nestjs/common';
import { ClusterModule } from './cluster/cluster.module.js';
import { configModule } from './config/config.module.js';
import type { Settings } from './config/table/settings.js';
import { ConsensusModule, groundOf } from './consensus/consensus.module.js';
import { HttpModule } from './http/http.module.js';
import { LifecycleModule } from './lifecycle/lifecycle.module.js';
import { MetricsModule } from './metrics/metrics.module.js';
import { NodeStartup } from './node-startup.js';
import { ServicesModule } from './services/services.module.js';
import type { NodeTls } from './tls/node-tls.js';
import { TlsModule } from './tls/tls.module.js';

/** One node. */
@Module({})
export class AppModule {
  static register(settings: Settings, tls: NodeTls, ground = groundOf(settings)): DynamicModule {
    return {
      module: AppModule,
      imports: [
        configModule(settings),
        LifecycleModule,
        ConsensusModule.register(settings, tls, ground),
        TlsModule.register(tls),
        MetricsModule,
        ServicesModule,
        ClusterModule,
        HttpModule,
      ],
      providers: [NodeStartup],
    };
  }
}
