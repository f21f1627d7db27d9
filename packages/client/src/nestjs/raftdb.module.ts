import { ConfigurableModuleBuilder, Global, Inject, Module } from '@nestjs/common';
import type { ConfigurableModuleCls, DynamicModule, OnApplicationShutdown } from '@nestjs/common';
import { DiscoveryModule } from '@nestjs/core';
import { RaftdbClient } from '../client.js';
import type { ClientOptions } from '../client.js';
import { warnOfSecondArgument } from '../warnings.js';
import { Coordination } from './coordination.js';
import { DecoratedProviders } from './decorated-providers.js';
import { ErrorFilter } from './error-filter.js';
import { COORDINATION } from './metadata.js';
import { lacks } from './mock-client.js';
import { RaftdbHealth } from './raftdb-health.js';
import { FarthestModule, NearestModule, ShutdownStart } from './shutdown-order.js';

/** Options of the client, or its endpoints alone. */
export type RaftdbModuleOptions = ClientOptions | ClientOptions['endpoints'];

const { ConfigurableModuleClass, MODULE_OPTIONS_TOKEN } = new ConfigurableModuleBuilder<RaftdbModuleOptions>()
  .setClassMethodName('forRoot')
  .setFactoryMethodName('createRaftdbOptions')
  .build();

/** Has `forRoot` and `forRootAsync`. */
const Configurable: ConfigurableModuleCls<RaftdbModuleOptions, 'forRoot', 'createRaftdbOptions'> =
  ConfigurableModuleClass;

/**
 * Provides {@link RaftdbClient} and {@link RaftdbHealth} to the whole application, and activates the decorators.
 *
 * At shutdown, it releases locks, ends watches and closes the client. For that to happen on a signal, call
 * `app.enableShutdownHooks()`.
 */
@Global()
@Module({
  imports: [DiscoveryModule, NearestModule, FarthestModule],
  providers: [
    {
      provide: RaftdbClient,
      inject: [MODULE_OPTIONS_TOKEN],
      useFactory: (options: RaftdbModuleOptions) => new RaftdbClient(options),
    },
    { provide: COORDINATION, inject: [RaftdbClient], useFactory: (client: RaftdbClient) => new Coordination(client) },
    DecoratedProviders,
    ErrorFilter,
    RaftdbHealth,
    ShutdownStart,
  ],
  exports: [RaftdbClient, COORDINATION, RaftdbHealth, ShutdownStart],
})
export class RaftdbModule extends Configurable implements OnApplicationShutdown {
  constructor(
    @Inject(RaftdbClient) private readonly client: RaftdbClient,
    @Inject(NearestModule) private readonly nearest: NearestModule,
    @Inject(FarthestModule) private readonly farthest: FarthestModule,
  ) {
    super();
  }

  /**
   * Takes {@link ClientOptions}, or only the endpoints. The variant `forRootAsync` takes `useFactory`, or `useClass` or
   * `useExisting` with a method `createRaftdbOptions`.
   */
  static override forRoot(options: RaftdbModuleOptions): DynamicModule {
    warnOfSecondArgument('RaftdbModule.forRoot', arguments.length);
    return super.forRoot(options);
  }

  /** Closes the client after the shutdown hooks of all other modules, which may still use it. */
  onApplicationShutdown(): void {
    if (!lacks(this.client, 'close')) {
      // One of the two has had its turn, and the other comes last.
      this.nearest.defer(() => this.client.close());
      this.farthest.defer(() => this.client.close());
    }
  }
}
