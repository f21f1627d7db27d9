import { Global, Module } from '@nestjs/common';
import type { DynamicModule } from '@nestjs/common';
import { bindAddress } from '../lib/address.js';
import type { Settings } from '../config/table/settings.js';
import { assert } from '../lib/assert.js';
import { Clock } from '../ports/clock.port.js';
import { Scheduler } from '../ports/scheduler.port.js';
import { StateMachine } from '../ports/state-machine.port.js';
import { KeyValueStore } from '../state-machine/index.js';
import { StorageModule } from '../storage/storage.module.js';
import type { StorageOptions } from '../storage/storage.module.js';
import type { NodeTls } from '../tls/node-tls.js';
import { PeerMetrics } from '../transport/peer-metrics.js';
import { TransportModule } from '../transport/transport.module.js';
import type { TransportOptions } from '../transport/links/transport-options.js';
import { Enrollment } from './enrollment.js';
import { FreeSpaceMonitor } from './free-space-monitor.js';
import { RaftNodeFactory } from './raft-node-factory.js';
import { EventLog } from './reports/event-log.js';
import { MonotonicClock } from './loop/monotonic-clock.js';
import { SliceScheduler } from './loop/slice-scheduler.js';
import { NodeMetrics } from './node-metrics.js';
import { Replica } from './replica.js';
import { RaftService } from './raft.service.js';
import { StateLoader } from './start/state-loader.js';

/** What a node stands on. */
export interface Ground {
  /** Provides what the StorageModule provides. */
  readonly storage: DynamicModule;
  readonly clock: Clock;
}

/** The disk or the server that the settings name, and real time. */
export function groundOf(settings: Settings): Ground {
  return { storage: StorageModule.register(storageOptions(settings)), clock: new MonotonicClock() };
}

/** Consensus with the replicated key-value store as its state machine. */
@Global()
@Module({})
export class ConsensusModule {
  static register(settings: Settings, tls: NodeTls, { storage, clock }: Ground): DynamicModule {
    const transport = TransportModule.register(transportOptions(settings, tls));
    return {
      module: ConsensusModule,
      imports: [storage, transport],
      providers: [
        { provide: Clock, useValue: clock },
        { provide: Scheduler, useValue: new SliceScheduler(clock) },
        { provide: KeyValueStore, useFactory: () => new KeyValueStore() },
        { provide: StateMachine, useExisting: KeyValueStore },
        EventLog,
        StateLoader,
        RaftNodeFactory,
        Replica,
        Enrollment,
        RaftService,
        FreeSpaceMonitor,
        NodeMetrics,
        PeerMetrics,
      ],
      exports: [KeyValueStore, Replica, Enrollment, RaftService, Scheduler, transport],
    };
  }
}

/** Where the data of a node are. */
export function storageOptions(settings: Settings): StorageOptions {
  const { storage, dataDir, postgresUrl: url, postgresSchema: schema } = settings;
  if (storage === 'sqlite') {
    assert(dataDir !== null, 'files have a directory');
    return { kind: 'sqlite', dataDir };
  }
  assert(url !== null && schema !== null, 'Postgres has an address, and a node its schema');
  const { postgresSchemaPreferred: preferred, id: nodeId, raddr: raftAddr } = settings;
  return {
    kind: 'postgres',
    url,
    password: settings.postgresPassword ?? settings.postgresPasswordFile,
    schema,
    ...(preferred === null ? {} : { preferred: { schema: preferred, nodeId, raftAddr } }),
    timeoutMs: settings.postgresTimeoutMs,
    acceptsWeak: settings.postgresWeakDurability === 'accept',
  };
}

function transportOptions(settings: Settings, { peers: certificates }: NodeTls): TransportOptions {
  const { host: bindHost, port: bindPort } = bindAddress(settings.raftBind, settings.raddr);
  const { frameBytesMax, outboxBytesMax, dialTimeoutMs, dialBackoffMaxMs } = settings;
  const { helloTimeoutMs, frameTimeoutMs, peerConnectionsMax } = settings;
  return {
    bindHost,
    bindPort,
    frameBytesMax,
    outboxBytesMax,
    dialTimeoutMs,
    dialBackoffMaxMs,
    helloTimeoutMs,
    frameTimeoutMs,
    peerConnectionsMax,
    tls: certificates && { certificates, names: settings.peerTlsNames, takesPlain: settings.peerTlsMode === 'accept' },
  };
}
