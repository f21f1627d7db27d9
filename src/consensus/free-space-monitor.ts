import { Inject, Injectable, Logger } from '@nestjs/common';
import { Periodic } from '../platform/lifecycle/periodic-task.js';
import type { PeriodicTask } from '../platform/lifecycle/periodic-task.js';
import { TaskRunner } from '../platform/lifecycle/task-runner.js';
import { FreeSpace } from './ports/free-space.port.js';
import { CONSENSUS_SETTINGS } from './consensus.config.js';
import type { ConsensusSettings } from './consensus.config.js';
import { Replica } from './replica.js';

/** A full storage has room again only with this part of the reserve on top, so that its state does not flap. */
const marginPart = 1 / 8;

/** Tells the core when less than the reserve of storage is free, and when there is room again. */
@Injectable()
@Periodic({ stage: 'listening' })
export class FreeSpaceMonitor implements PeriodicTask {
  readonly intervalMs = 1000;
  private readonly logger = new Logger('Storage');

  constructor(
    @Inject(CONSENSUS_SETTINGS) private readonly settings: ConsensusSettings,
    private readonly replica: Replica,
    private readonly freeSpace: FreeSpace,
    tasks: TaskRunner,
  ) {
    // A new core assumes that there is room.
    replica.onRunning = () => void tasks.runNow(this);
  }

  async run(): Promise<void> {
    // Without a core, `StateLoader` probes the storage.
    const freeBytes = this.replica.node === null ? null : await this.freeSpace.bytes();
    const { node } = this.replica;
    if (freeBytes === null || node === null) {
      return;
    }
    const wasFull = node.core.state.isStorageFull;
    const isFull = freeBytes < this.settings.storageReserveBytes * (wasFull ? 1 + marginPart : 1);
    if (isFull !== wasFull) {
      this.report(isFull, freeBytes);
      node.submit({ type: 'storage', isFull });
    }
  }

  private report(isFull: boolean, freeBytes: number): void {
    const reserveMiB = Math.ceil(this.settings.storageReserveBytes / 2 ** 20);
    const free = `${Math.floor(freeBytes / 2 ** 20)} MiB are free, the reserve is ${reserveMiB} MiB`;
    if (isFull) {
      this.logger.warn(`the storage is full: ${free}; writes other than deletes are refused`);
    } else {
      this.logger.log(`the storage has room again: ${free}`);
    }
  }
}
