import { Global, Module } from '@nestjs/common';
import { EventLoopMonitor } from './event-loop-monitor.js';
import { Metrics } from './metrics.js';

/** The instruments of the node, for all modules. */
@Global()
@Module({ providers: [Metrics, EventLoopMonitor], exports: [Metrics, EventLoopMonitor] })
export class MetricsModule {}
