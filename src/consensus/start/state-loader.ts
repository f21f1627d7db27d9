import { setTimeout as sleep } from 'node:timers/promises';
import { Inject, Injectable, Logger } from '@nestjs/common';
import { Backoff } from '../../shared/lib/backoff.js';
import { ThrottledLogger } from '../../shared/lib/throttled-logger.js';
import { NodeLifecycle } from '../../platform/lifecycle/node-lifecycle.js';
import { Clock } from '../ports/clock.port.js';
import { FreeSpace } from '../ports/free-space.port.js';
import { LogStore } from '../ports/log-store.port.js';
import { isOutage } from '../ports/outage.js';
import type { Outage } from '../ports/outage.js';
import { SnapshotStore } from '../ports/snapshot-store.port.js';
import { StateMachine } from '../ports/state-machine.port.js';
import { collectGarbage } from '../../platform/process/memory.js';
import { CONSENSUS_SETTINGS } from '../consensus.config.js';
import type { ConsensusSettings } from '../consensus.config.js';
import { fitsBeside } from '../snapshots/snapshot-memory.js';
import { loadState } from './load-state.js';
import type { LoadedState } from './load-state.js';

/** Pause between attempts to open the storage at the start of the process. */
const startPauseMs = 200;

/** Pauses between attempts to open a storage that has become unavailable. */
const outagePauses = { firstMs: 50, maxMs: 2000 };

/** An outage within this time of the last one continues its pauses: a storage can open, and then fail every write. */
const relapseMs = 10_000;

/** Free space that a storage needs before it is opened again after a write found none: one full batch of entries fits in. */
const capacityBytesMin = 4 * 2 ** 20;

/** Loads the stored data into the state machine, and waits while the storage is unavailable. It gives up when the node stops. */
@Injectable()
export class StateLoader {
  private readonly logger = new Logger('Node');
  private readonly signal: AbortSignal;
  private readonly backoff = new Backoff(outagePauses, Math);
  private latestOutage: Outage | null = null;
  private backSinceMs = -Infinity;

  constructor(
    @Inject(CONSENSUS_SETTINGS) private readonly settings: ConsensusSettings,
    private readonly log: LogStore,
    private readonly snapshots: SnapshotStore,
    private readonly freeSpace: FreeSpace,
    private readonly stateMachine: StateMachine,
    private readonly clock: Clock,
    lifecycle: NodeLifecycle,
  ) {
    this.signal = lifecycle.createSignal();
  }

  /** Why a load is waiting; null if none is. */
  get outage(): Outage | null {
    return this.latestOutage;
  }

  /** The folder or the schema of the data, as operators know it. */
  get place(): string {
    return this.log.place() ?? this.settings.dataDir ?? '';
  }

  /** Waits for a storage that starts together with this node, for as long as a statement may take. */
  async loadAtStart(): Promise<LoadedState> {
    const deadlineMs = this.clock.nowMs() + this.settings.postgresTimeoutMs;
    for (;;) {
      const result = await this.tryLoad();
      this.latestOutage = isOutage(result) ? result : null;
      if (!isOutage(result)) {
        return result;
      }
      if (this.clock.nowMs() > deadlineMs) {
        throw result;
      }
      await sleep(startPauseMs, undefined, { signal: this.signal });
    }
  }

  /** Waits for the storage without a time limit. */
  async loadAfterOutage(cause: Outage): Promise<LoadedState> {
    const sinceMs = this.clock.nowMs();
    const log = new ThrottledLogger(this.logger, performance);
    if (sinceMs - this.backSinceMs > relapseMs) {
      this.backoff.reset();
    }
    let result: LoadedState | Outage = cause;
    while (isOutage(result)) {
      this.latestOutage = result;
      log.onChange('warn', `the storage is unavailable; the node waits for it: ${result.message}`, {
        subject: 'outage',
      });
      await sleep(this.backoff.nextMs(), undefined, { ref: false, signal: this.signal });
      if (!result.isFull || (await this.hasCapacity())) {
        result = await this.tryLoad();
      }
    }
    this.latestOutage = null;
    this.backSinceMs = this.clock.nowMs();
    this.logger.log(`the storage is back after ${Math.round(this.backSinceMs - sinceMs)} ms`);
    return result;
  }

  /** Makes one attempt. @throws StorageError or CorruptStateError if the data cannot be used. */
  async tryLoad(): Promise<LoadedState | Outage> {
    this.signal.throwIfAborted();
    const stores = { log: this.log, snapshots: this.snapshots };
    try {
      return await loadState(stores, this.stateMachine, this.settings.id, () => this.freeCapacity());
    } catch (error) {
      if (isOutage(error)) {
        return error;
      }
      throw error;
    }
  }

  /** Releases the memory of the state. Stale reads end until it is back: see `Replica.shownRevision`. */
  async unload(): Promise<void> {
    this.stateMachine.unload();
    await collectGarbage();
  }

  /**
   * Whether the storage has room for the next write. A node that loaded its data without it would fail again at once, and serve no
   * stale reads meanwhile: its state begins at the last snapshot.
   */
  private async hasCapacity(): Promise<boolean> {
    const freeBytes = await this.freeSpace.bytes();
    return freeBytes === null || freeBytes >= Math.min(this.settings.storageReserveBytes, capacityBytesMin);
  }

  /** Drops a state that is too large to be loaded a second time. */
  private async freeCapacity(): Promise<void> {
    const size = this.stateMachine.size();
    if (!fitsBeside(size, { snapshotBytes: size.bytes, memoryBytes: this.settings.memoryBytes })) {
      await this.unload();
    }
  }
}
