import { ConfigurableModuleBuilder, Global, Module } from '@nestjs/common';
import { Clock } from './ports/clock.port.js';
import { Scheduler } from './ports/scheduler.port.js';
import { StateMachine } from './ports/state-machine.port.js';
import { KeyValueStore } from '../state-machine/index.js';
import { CONSENSUS_SETTINGS } from './consensus.config.js';
import type { ConsensusSettings } from './consensus.config.js';
import { Enrollment } from './enrollment.js';
import { FreeSpaceMonitor } from './free-space-monitor.js';
import { RaftNodeFactory } from './raft-node-factory.js';
import { EventLog } from './reports/event-log.js';
import { MonotonicClock } from './loop/monotonic-clock.js';
import { SliceScheduler } from './loop/slice-scheduler.js';
import { NodeMetrics } from './node-metrics.js';
import { Replica } from './replica.js';
import { RaftService } from './raft.service.js';
import { SecondClusterGuard } from './second-cluster-guard.js';
import { StateLoader } from './start/state-loader.js';
import { PurgeSteps } from './purge-steps.js';
import { StoragePurger } from './storage-purger.js';

const { ConfigurableModuleClass } = new ConfigurableModuleBuilder<ConsensusSettings>({
  optionsInjectionToken: CONSENSUS_SETTINGS,
}).build();

/** Raft with the key-value store as its state machine. It needs the ports that `StorageModule` and `TransportModule` provide. */
@Global()
@Module({
  providers: [
    { provide: Clock, useFactory: () => new MonotonicClock() },
    { provide: Scheduler, inject: [Clock], useFactory: (clock: Clock) => new SliceScheduler(clock) },
    { provide: KeyValueStore, useFactory: () => new KeyValueStore() },
    { provide: StateMachine, useExisting: KeyValueStore },
    EventLog,
    StateLoader,
    RaftNodeFactory,
    Replica,
    Enrollment,
    SecondClusterGuard,
    RaftService,
    FreeSpaceMonitor,
    PurgeSteps,
    StoragePurger,
    NodeMetrics,
  ],
  exports: [KeyValueStore, Replica, Enrollment, RaftService, Scheduler],
})
export class ConsensusModule extends ConfigurableModuleClass {}
