import { Logger } from '@nestjs/common';
import { assert } from '../../shared/lib/assert.js';
import { MalformedBytesError } from '../../shared/lib/bytes.js';
import { sizeText } from '../../shared/lib/size-text.js';
import type { Metrics } from '../../platform/metrics/metrics.js';
import type { FreeSpace } from '../ports/free-space.port.js';
import { isFull } from '../ports/outage.js';
import type { Scheduler } from '../ports/scheduler.port.js';
import type { SnapshotStore } from '../ports/snapshot-store.port.js';
import type { StateMachine, StateRestore } from '../ports/state-machine.port.js';
import type { SnapshotMetadata, SnapshotTask } from '../../raft/index.js';
import type { SnapshotPlan } from '../contract/loop-effects.js';
import type { RaftInput } from '../contract/raft-input.js';
import { fitsAlone, fitsBeside, ReloadRequired } from './snapshot-memory.js';
import { SnapshotCapacityError, SnapshotDiskSpace } from './snapshot-disk-space.js';
import { writeSnapshot } from './write-snapshot.js';

/**
 * Reads, stores and installs snapshots chunk by chunk, between other work of the event loop. Tasks run in order; a snapshot of
 * the own state is written beside them.
 */
export class SnapshotWorker {
  private tail: Promise<void> = Promise.resolve();
  /** Takes the chunks that are received. It only verifies them if there is no memory for a second state. */
  private receiver: Omit<StateRestore, 'finish'> | null = null;
  /** The same object if it builds the state. */
  private restore: StateRestore | null = null;
  /** Resolves when no local snapshot is being written. */
  private writing: Promise<void> = Promise.resolve();
  private isReloading = false;
  private readonly diskSpace: SnapshotDiskSpace;
  private readonly logger = new Logger('Snapshots');

  /**
   * @param submit - Takes the input that ends a task.
   * @param fail - Called once the store fails: the node cannot go on.
   * @param resources - The free space, how much of it is reserved, and the memory and the time of the node.
   */
  constructor(
    private readonly store: SnapshotStore,
    private readonly stateMachine: StateMachine,
    private readonly report: {
      readonly submit: (input: RaftInput) => void;
      readonly fail: (error: unknown) => void;
      readonly metrics: Metrics;
    },
    private readonly resources: {
      readonly freeSpace: FreeSpace;
      readonly reserveBytes: number;
      readonly memoryBytes: number;
      readonly scheduler: Scheduler;
    },
  ) {
    this.diskSpace = new SnapshotDiskSpace(store, resources);
  }

  run(task: SnapshotTask): void {
    this.tail = this.tail.then(() => this.do(task)).catch(this.report.fail);
  }

  /** Writes the state as of the plan and makes it the newest snapshot. */
  take(plan: SnapshotPlan): void {
    if (this.isReloading) {
      return;
    }
    const { metrics } = this.report;
    const sinceMs = performance.now();
    this.writing = this.write(plan).then((metadata) => {
      if (metadata === null) {
        metrics.snapshotsFailed.inc();
      } else {
        metrics.snapshotDuration.observe((performance.now() - sinceMs) / 1000);
        metrics.snapshotBytes.set(metadata.byteCount);
      }
      this.report.submit(metadata === null ? { type: 'snapshotFailed' } : { type: 'snapshotTaken', metadata });
    }, this.report.fail);
  }

  private async do(task: SnapshotTask): Promise<void> {
    switch (task.kind) {
      case 'readChunk': {
        const { to, index, chunk } = task;
        const data = await this.store.read(index, chunk);
        this.report.submit({ type: 'chunkRead', to, index, chunk, data });
        return;
      }
      case 'storeChunk':
        await this.orReject(() => this.storeChunk(task));
        return;
      case 'install':
        await this.orReject(() => this.install(task.metadata));
    }
  }

  private async storeChunk(task: Extract<SnapshotTask, { kind: 'storeChunk' }>): Promise<void> {
    await this.diskSpace.require(task.chunk, task.metadata.byteCount);
    this.requireMemory(task.metadata.byteCount);
    if (task.chunk === 0) {
      const sizes = { snapshotBytes: task.metadata.byteCount, memoryBytes: this.resources.memoryBytes };
      this.restore = fitsBeside(this.stateMachine.size(), sizes) ? this.stateMachine.startRestore() : null;
      this.receiver = this.restore ?? this.stateMachine.startVerification();
      await this.store.begin('received');
    }
    assert(this.receiver !== null, 'a snapshot is received from its first chunk on');
    this.receiver.add(task.data);
    // Small keys take several times their size in the snapshot.
    this.requireMemory(this.receiver.loadedBytes ?? 0);
    await this.store.write('received', task.chunk, task.data);
    const { lastIncludedIndex: index, lastIncludedTerm: term } = task.metadata;
    this.report.submit({ type: 'chunkStored', index, term, chunk: task.chunk });
  }

  /** Verifies the snapshot before it is made durable, and makes it durable before it is installed. */
  private async install(metadata: SnapshotMetadata): Promise<void> {
    const { receiver, restore } = this;
    assert(receiver !== null, 'a snapshot is installed after its chunks');
    this.receiver = this.restore = null;
    receiver.verify();
    await this.store.commit('received', metadata);
    await unlessFull(this.diskSpace.release());
    if (restore === null) {
      // Opening the storage again drops all drafts, so none may be in use.
      this.isReloading = true;
      await this.writing;
      throw new ReloadRequired();
    }
    this.report.submit({ type: 'snapshotReceived', metadata, restore });
  }

  private requireMemory(snapshotBytes: number): void {
    const { memoryBytes } = this.resources;
    if (!fitsAlone({ snapshotBytes, memoryBytes })) {
      throw new SnapshotCapacityError(
        `its data take at least ${sizeText(snapshotBytes)}; give this node more than ${sizeText(memoryBytes)} of memory`,
      );
    }
  }

  private async orReject(work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      if (!(error instanceof MalformedBytesError) && !isFull(error)) {
        throw error;
      }
      this.logger.warn(`a snapshot from the leader was not installed: ${error.message}`);
      this.receiver = this.restore = null;
      await unlessFull(this.store.discard('received'));
      this.report.submit({ type: 'snapshotRejected' });
    }
  }

  /** @returns Null where there was no space: the draft is deleted then. */
  private async write(plan: SnapshotPlan): Promise<SnapshotMetadata | null> {
    try {
      const { bytesMax = Infinity } = plan;
      const metadata = await writeSnapshot(this.store, plan, this.resources.scheduler, (chunk) =>
        this.diskSpace.require(chunk, bytesMax),
      );
      await unlessFull(this.diskSpace.release());
      return metadata;
    } catch (error) {
      if (!isFull(error)) {
        throw error;
      }
      this.logger.warn(`the snapshot failed and will be retried: ${error.message}. Delete keys or enlarge the volume`);
      await unlessFull(this.store.discard('local'));
      return null;
    } finally {
      plan.pieces.release?.();
    }
  }
}

/** If there is no space even for a deletion, the next snapshot makes up for it. */
async function unlessFull(deletion: Promise<void>): Promise<void> {
  try {
    await deletion;
  } catch (error) {
    if (!isFull(error)) {
      throw error;
    }
  }
}
