import { Inject, Injectable } from '@nestjs/common';
import { Metrics } from '../platform/metrics/metrics.js';
import { Clock } from './ports/clock.port.js';
import { FreeSpace } from './ports/free-space.port.js';
import { LogStore } from './ports/log-store.port.js';
import { PeerTransport } from './ports/peer-transport.port.js';
import { Scheduler } from './ports/scheduler.port.js';
import { SnapshotStore } from './ports/snapshot-store.port.js';
import { StateMachine } from './ports/state-machine.port.js';
import { CONSENSUS_SETTINGS } from './consensus.config.js';
import type { ConsensusSettings } from './consensus.config.js';
import { RaftNode } from './raft-node.js';
import type { NodeParts } from './raft-node.js';
import { EventLog } from './reports/event-log.js';
import type { LoadedState } from './start/load-state.js';

type Listeners = Pick<NodeParts, 'onFailure' | 'onApplied'>;

/** Injects the parts of a {@link RaftNode}, which cannot be a provider because each load of the data needs a new one. */
@Injectable()
export class RaftNodeFactory {
  private readonly parts: Omit<NodeParts, keyof Listeners>;

  constructor(
    @Inject(CONSENSUS_SETTINGS) settings: ConsensusSettings,
    log: LogStore,
    snapshots: SnapshotStore,
    transport: PeerTransport,
    stateMachine: StateMachine,
    clock: Clock,
    scheduler: Scheduler,
    freeSpace: FreeSpace,
    events: EventLog,
    metrics: Metrics,
  ) {
    const stores = { log, snapshots };
    this.parts = { settings, stores, transport, stateMachine, clock, scheduler, freeSpace, events, metrics };
  }

  start(loaded: LoadedState, listeners: Listeners): RaftNode {
    return new RaftNode({ ...this.parts, ...listeners }, loaded);
  }
}
