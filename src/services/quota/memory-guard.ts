import { getHeapStatistics } from 'node:v8';
import { Inject, Injectable } from '@nestjs/common';
import type { OnApplicationBootstrap, OnApplicationShutdown } from '@nestjs/common';
import { SETTINGS } from '../../platform/config/config.module.js';
import type { Settings } from '../../platform/config/table/settings.js';
import { RaftService } from '../../consensus/raft.service.js';
import { EventLoopMonitor } from '../../platform/metrics/event-loop-monitor.js';
import { collectGarbage, isMemoryPressure } from '../../platform/process/memory.js';
import { PooledPages } from '../../platform/process/pooled-pages.js';
import { KeyValueStore } from '../../state-machine/index.js';

/** Intervals between checks. An idle event loop allocates less in its interval than a busy one in its own. */
const intervalsMs = { busy: 50, idle: 250 } as const;

/** Under pressure, garbage is collected whenever this part of the memory has been allocated. */
const garbagePart = 1 / 40;

/** The part of the memory that V8 may keep for a heap that grows again. */
const pooledPart = 1 / 8;

/** An idle node collects garbage once its state and log have shrunk by this much, and by a quarter. */
const shrunkBytesMin = 16 * 2 ** 20;

/** Returns unused memory to the operating system: early while the node is near its limit, otherwise when it is idle. */
@Injectable()
export class MemoryGuard implements OnApplicationBootstrap, OnApplicationShutdown {
  private checkedMs = 0;
  private reclaiming: NodeJS.Immediate | undefined;
  private isCollecting = false;
  /** The extremes since the last collection: of what V8 has allocated, and of what state and log hold. */
  private lowestAllocatedBytes = Infinity;
  private highestHeldBytes = 0;
  private lastHeldBytes = 0;
  private readonly backups = new Set<{ readonly revision: number; readonly abort: () => void }>();

  constructor(
    private readonly raft: RaftService,
    private readonly store: KeyValueStore,
    private readonly eventLoop: EventLoopMonitor,
    @Inject(SETTINGS) private readonly settings: Settings,
  ) {}

  /** Starts before the data are loaded. It follows the samples of the event loop, since a timer this fast would keep an idle node awake. */
  onApplicationBootstrap(): void {
    const pages = new PooledPages(this.settings.memoryBytes * pooledPart);
    this.eventLoop.onSample = (nowMs, isBusy) => {
      if (nowMs - this.checkedMs >= (isBusy ? intervalsMs.busy : intervalsMs.idle)) {
        this.checkedMs = nowMs;
        this.check();
        pages.maybeRelease(nowMs);
      }
    };
  }

  /**
   * A backup keeps the values that are replaced while it runs. `abort` is called if the node runs out of memory meanwhile.
   *
   * @returns Ends the supervision.
   */
  superviseBackup(abort: () => void): () => void {
    const backup = { revision: this.store.revision(), abort };
    this.backups.add(backup);
    return () => this.backups.delete(backup);
  }

  onApplicationShutdown(): void {
    this.eventLoop.onSample = () => undefined;
    clearImmediate(this.reclaiming);
  }

  private check(): void {
    const { memoryBytes } = this.settings;
    const isHigh = isMemoryPressure('high', memoryBytes);
    this.store.isMemoryTight = isHigh;
    if (isHigh && isMemoryPressure('critical', memoryBytes)) {
      this.abortBackups();
    }
    if (this.reclaiming === undefined) {
      this.reclaim();
    }
    if (!this.isCollecting && (this.hasShrunk(isHigh) || (isHigh && this.hasAllocated()))) {
      void this.collect();
    }
  }

  private abortBackups(): void {
    for (const backup of this.backups) {
      if (backup.revision !== this.store.revision()) {
        this.backups.delete(backup);
        this.raft.recordWarning(
          'a backup was aborted, because the values that were replaced meanwhile left no memory: read it faster, or while less is written',
        );
        backup.abort();
      }
    }
  }

  private reclaim(): void {
    const next = (): void => {
      this.reclaim();
    };
    this.reclaiming = this.store.reclaim() ? setImmediate(next) : undefined;
  }

  private hasShrunk(isUrgent: boolean): boolean {
    const { bytes, historyBytes } = this.store.size();
    const heldBytes = bytes + historyBytes + this.raft.logBytes;
    const isIdle = heldBytes === this.lastHeldBytes && this.reclaiming === undefined;
    this.lastHeldBytes = heldBytes;
    this.highestHeldBytes = Math.max(this.highestHeldBytes, heldBytes);
    const shrunkBytes = this.highestHeldBytes - heldBytes;
    return shrunkBytes >= shrunkBytesMin && (isUrgent || (isIdle && shrunkBytes >= this.highestHeldBytes / 4));
  }

  private hasAllocated(): boolean {
    const { total_heap_size: heapBytes, external_memory: externalBytes } = getHeapStatistics();
    this.lowestAllocatedBytes = Math.min(this.lowestAllocatedBytes, heapBytes + externalBytes);
    return heapBytes + externalBytes - this.lowestAllocatedBytes >= this.settings.memoryBytes * garbagePart;
  }

  private async collect(): Promise<void> {
    this.isCollecting = true;
    this.highestHeldBytes = this.lastHeldBytes;
    await collectGarbage();
    this.lowestAllocatedBytes = Infinity;
    this.isCollecting = false;
  }
}
