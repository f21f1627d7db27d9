import { setTimeout as pause } from 'node:timers/promises';
import { Inject, Injectable } from '@nestjs/common';
import { proposeOwn } from '../../auth/own-commands.js';
import { NodeLifecycle } from '../../consensus/node-lifecycle.js';
import { RaftService } from '../../consensus/raft.service.js';
import type { RequestOptions } from '../../consensus/raft.service.js';
import { SETTINGS } from '../../http/index.js';
import type { Settings } from '../../http/index.js';
import { levelMax } from '../../state-machine/index.js';
import { Watch } from '../asking/watch.js';
import { membersBelow } from './held-back.js';

/** Longest pause between two looks, in milliseconds. */
const intervalMsMax = 1000;

/** For this long after a cluster was founded the pauses are short, in milliseconds. */
const foundingMs = 10_000;
const foundingLookMs = 25;

/** How long all members must be able to read the next level before the leader raises it. Until then an upgrade can be reversed. */
const patienceMs = 3_600_000;

/** Raises the level of the replicated state: by itself on the leader, and at once on request. */
@Injectable()
export class LevelWatch extends Watch {
  /** Since when all members could read the next level while this node led; null: they cannot, or it does not lead. */
  private readySinceMs: number | null = null;

  constructor(
    private readonly raft: RaftService,
    private readonly lifecycle: NodeLifecycle,
    @Inject(SETTINGS) private readonly settings: Settings,
  ) {
    super();
  }

  /** Resolves after the first look: a node that founded a cluster alone has raised the level then. */
  async start(): Promise<void> {
    await this.look();
    this.lookEvery(Math.min(intervalMsMax, this.settings.electionTimeoutMs));
    if (this.lifecycle.hasFounded) {
      void this.lookOften();
    }
  }

  /** The members that keep the cluster at its level, as far as this node knows; empty if nobody does. */
  heldBackBy(): string[] {
    const status = this.raft.status();
    return status.level >= levelMax
      ? []
      : membersBelow({ status, readableLevel: (id, instanceId) => this.raft.readableLevel(id, instanceId) });
  }

  /** Raises the level to the highest that this program knows. @returns The level of the cluster. @throws ConsensusError. */
  async raise(options: RequestOptions): Promise<number> {
    const command = { kind: 'level', level: levelMax, revisionBump: 0 } as const;
    const level: number = await proposeOwn(this.raft, { command }, options, { levelRaised: (raised) => raised.level });
    this.raft.noteEvent(`the cluster is at level ${level}`);
    return level;
  }

  /** Raises the level of a new cluster as soon as its nodes have found each other. */
  private async lookOften(): Promise<void> {
    const untilMs = performance.now() + foundingMs;
    while (this.raft.level < levelMax && performance.now() < untilMs && !this.stopping.signal.aborted) {
      await pause(foundingLookMs);
      await this.look();
    }
  }

  protected override async lookOnce(): Promise<void> {
    if (!this.isReady()) {
      this.readySinceMs = null;
      return;
    }
    const nowMs = performance.now();
    this.readySinceMs ??= nowMs;
    // Nobody can have run a new cluster with an older program.
    if (!this.lifecycle.hasFounded && nowMs - this.readySinceMs < patienceMs) {
      return;
    }
    await this.raise({ timeoutMs: 2 * this.settings.electionTimeoutMs }).catch(() => {
      // The next look tries again, if this node still leads.
    });
  }

  /** Whether this node leads, all members can read the next level, and no change of them is in progress. */
  private isReady(): boolean {
    const { phase, leaderId, nodeId, level, configurationIndex, commitIndex } = this.raft.status();
    const isLeading = phase === 'running' && leaderId === nodeId;
    return isLeading && level < levelMax && configurationIndex <= commitIndex && this.heldBackBy().length === 0;
  }
}
