import { Module } from '@nestjs/common';
import type { DynamicModule, Type } from '@nestjs/common';
import { ClusterModule } from './cluster/cluster.module.js';
import { configModule } from './platform/config/config.module.js';
import type { Settings } from './platform/config/table/settings.js';
import { consensusConfig } from './consensus/consensus.config.js';
import { ConsensusModule } from './consensus/consensus.module.js';
import { HttpModule } from './http/http.module.js';
import { LifecycleModule } from './platform/lifecycle/lifecycle.module.js';
import { MetricsModule } from './platform/metrics/metrics.module.js';
import { NetworkModule } from './platform/network/network.module.js';
import { NodeStartup } from './node-startup.js';
import { ServicesModule } from './services/services.module.js';
import type { Engine } from './services/validation/engine.js';
import { ValidationModule } from './services/validation/validation.module.js';
import { storageConfig } from './storage/storage.config.js';
import { StorageModule } from './storage/storage.module.js';
import type { NodeTls } from './platform/tls/node-tls.js';
import { TlsModule } from './platform/tls/tls.module.js';
import { transportConfig } from './transport/transport.config.js';
import { TransportModule } from './transport/transport.module.js';

/** What tests, the simulator and the client's test server replace. */
export interface NodeOverrides {
  /** A global module with the exports of the `StorageModule`. */
  readonly storage?: Type | DynamicModule;
  readonly validationEngine?: Engine;
}

/**
 * One node. `NodeSupervisor` creates this application, opens its ports, runs {@link NodeStartup} and closes it in the end: see "From
 * start to stop" in docs/internals/architecture.md.
 */
@Module({ providers: [NodeStartup] })
export class AppModule {
  /** Settings and certificates are read beforehand, because the HTTP adapter needs them too. */
  static register(settings: Settings, tls: NodeTls, overrides: NodeOverrides = {}): DynamicModule {
    return {
      module: AppModule,
      imports: [
        // Infrastructure, available to all modules.
        configModule(settings),
        LifecycleModule,
        MetricsModule,
        NetworkModule,
        TlsModule.register(tls),
        ValidationModule.register(overrides.validationEngine),

        // Raft with its disk and its network. They are global too, and each sees only its own settings.
        overrides.storage ?? StorageModule.registerAsync(storageConfig(settings).asProvider()),
        TransportModule.registerAsync(transportConfig(settings, tls).asProvider()),
        ConsensusModule.registerAsync(consensusConfig(settings).asProvider()),

        // What requests do, the membership, and the REST API with KeyController.
        ServicesModule,
        ClusterModule,
        HttpModule,
      ],
    };
  }
}
