import { Module } from '@nestjs/common';
import { ConfigModule, ConfigService } from '@nestjs/config';
import { ScheduleModule } from '@nestjs/schedule';
import { TerminusModule } from '@nestjs/terminus';
import { RaftdbModule, storedConfig } from 'raftdb-client/nestjs';
import { Flags, flagSchema } from './flags/flags.js';
import { FlagsController } from './flags/flags.controller.js';
import { HealthController } from './health/health.controller.js';
import { OrderQueue } from './orders/order-queue.js';
import { OrdersController } from './orders/orders.controller.js';
import { listedReplica, ReplicasController } from './replicas/replicas.controller.js';
import { DailyReport } from './reports/daily-report.js';

const endpoints = process.env.RAFTDB_ENDPOINTS ?? 'localhost:8091,localhost:8092,localhost:8093';

@Module({
  imports: [
    // What is the same for all copies is in the store, below `config/`. It is read when the program starts. The module has to be a global
    // one: whoever imports it again does not wait for these values.
    ConfigModule.forRoot({
      isGlobal: true,
      load: [storedConfig({ endpoints, prefix: 'config/', whenUnreachable: 'empty' })],
    }),
    RaftdbModule.forRootAsync({
      inject: [ConfigService],
      useFactory: (config: ConfigService) => ({
        endpoints,
        timeoutMs: config.get<number>('store.timeoutMs') ?? 15_000,
      }),
    }),
    ScheduleModule.forRoot(),
    TerminusModule,
  ],
  controllers: [FlagsController, HealthController, OrdersController, ReplicasController],
  providers: [
    DailyReport,
    Flags.provide({ key: 'flags/shop', schema: flagSchema, whenUnreachable: 'empty' }),
    listedReplica,
    OrderQueue,
  ],
})
export class AppModule {}
