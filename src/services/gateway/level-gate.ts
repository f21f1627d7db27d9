import { setTimeout as pause } from 'node:timers/promises';
import { Injectable } from '@nestjs/common';
import { ReadTimeoutError, StartingError } from '../../consensus/callers/consensus.errors.js';
import { RaftService } from '../../consensus/raft.service.js';
import type { RequestOptions } from '../../consensus/raft.service.js';
import { Problem } from '../../http/answers/problem.js';

/** A new cluster gets its level from its first leader within about a second. A request waits for it this long, in milliseconds. */
const newClusterMs = 2000;
const lookMs = 20;

/** Refuses what only clusters of a higher level can do. */
@Injectable()
export class LevelGate {
  constructor(private readonly raft: RaftService) {}

  /**
   * Resolves if the cluster has at least this level. Asks the leader before it refuses: this node may lag.
   *
   * @throws Problem UPGRADE_PENDING; ConsensusError.
   */
  async require(level: number, deadline: RequestOptions): Promise<void> {
    if (this.isReached(level)) {
      return;
    }
    await this.raft.read('consistent', deadline).catch((error: unknown) => {
      // A write that ends with a timeout may have happened, and this one has not begun.
      throw error instanceof ReadTimeoutError ? new StartingError('this node does not know the level yet') : error;
    });
    const untilMs = performance.now() + Math.min(newClusterMs, deadline.timeoutMs);
    while (!this.isReached(level) && performance.now() < untilMs) {
      await pause(lookMs);
    }
    if (!this.isReached(level)) {
      const detail = `The cluster is at level ${this.raft.status().level}, and this request needs level ${level}; nothing was changed. GET /cluster shows which members hold it back, and POST /cluster/level raises it once all are upgraded.`;
      throw new Problem('UPGRADE_PENDING', detail);
    }
  }

  private isReached(level: number): boolean {
    return this.raft.level >= level;
  }
}
