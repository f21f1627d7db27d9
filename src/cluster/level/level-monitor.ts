import { Inject, Injectable } from '@nestjs/common';
import { SETTINGS } from '../../config/config.module.js';
import type { Settings } from '../../config/table/settings.js';
import { Enrollment } from '../../consensus/enrollment.js';
import { RaftService } from '../../consensus/raft.service.js';
import type { RequestOptions } from '../../consensus/raft.service.js';
import { Periodic } from '../../lifecycle/periodic-task.js';
import type { PeriodicTask } from '../../lifecycle/periodic-task.js';
import { Gateway } from '../../services/gateway/gateway.js';
import { levelMax } from '../../state-machine/index.js';
import { commonLevel, membersBelow } from './member-levels.js';
import type { MemberLevels } from './member-levels.js';

/** Longest pause between two runs, in milliseconds. */
const intervalMsMax = 1000;

/** For this long after a bootstrap the interval is short, so that the level rises as soon as the nodes have found each other. */
const formingMs = 10_000;
const formingIntervalMs = 25;

/** How long all members must be able to read the next level before the leader raises it. Until then an upgrade can be reversed. */
const patienceMs = 3_600_000;

/**
 * Raises the level of the replicated state: by itself on the leader, and at once on request. It starts before the tasks that store the
 * root token and the quota, because their commands need the level.
 */
@Injectable()
@Periodic({ stage: 'member', firstRun: 'awaited', order: 1 })
export class LevelMonitor implements PeriodicTask {
  /** The higher level that all members can read, and since when while this node led; null: there is none, or it does not lead. */
  private pending: { readonly level: number; readonly sinceMs: number } | null = null;

  constructor(
    private readonly raft: RaftService,
    private readonly gateway: Gateway,
    private readonly enrollment: Enrollment,
    @Inject(SETTINGS) private readonly settings: Settings,
  ) {}

  get intervalMs(): number {
    const sinceBootstrapMs = performance.now() - (this.enrollment.bootstrappedAtMs ?? -Infinity);
    const isForming = this.raft.level === 0 && sinceBootstrapMs < formingMs;
    return isForming ? formingIntervalMs : Math.min(intervalMsMax, this.settings.electionTimeoutMs);
  }

  /** The members that keep the cluster from the highest level, as far as this node knows; empty if nobody does. */
  heldBackBy(): string[] {
    return this.raft.status().level >= levelMax ? [] : membersBelow(this.memberLevels());
  }

  /** The highest level that all members can read; null if the cluster has it already. */
  nextLevel(): number | null {
    const level = commonLevel(this.memberLevels());
    return level > this.raft.status().level ? level : null;
  }

  /** @param target - From {@link nextLevel}. @returns The level of the cluster. @throws ConsensusError. */
  async raise(target: number, options: RequestOptions): Promise<number> {
    const command = { kind: 'level', level: target, revisionBump: 0 } as const;
    const level: number = await this.gateway.proposeOwn({ command }, options, {
      levelRaised: (raised) => raised.level,
    });
    this.raft.recordEvent(`the cluster is at level ${level}`);
    return level;
  }

  async run(): Promise<void> {
    await this.awaitOwnElection();
    const level = this.mayRaise() ? this.nextLevel() : null;
    if (level === null) {
      this.pending = null;
      return;
    }
    const nowMs = performance.now();
    if (this.pending?.level !== level) {
      this.pending = { level, sinceMs: nowMs };
    }
    if (!this.isNew() && nowMs - this.pending.sinceMs < patienceMs) {
      return;
    }
    await this.raise(level, { timeoutMs: 2 * this.settings.electionTimeoutMs }).catch(() => {
      // The next run tries again, if this node still leads.
    });
  }

  /** The only node of a new cluster is about to lead, so its first run can raise the level before it serves any client. */
  private async awaitOwnElection(): Promise<void> {
    const { level, configuration, nodeId } = this.raft.status();
    if (level === 0 && configuration.members.length === 1 && configuration.isVoter(nodeId)) {
      // A read waits until this node leads and has committed an entry. If it fails, a later run raises the level.
      await this.raft.readOwn({ timeoutMs: formingMs }).catch(() => undefined);
    }
  }

  /**
   * A new cluster has no version to roll back to. A node that has restarted since the bootstrap recognizes it by its empty store, which
   * stays empty while the root token waits for the level.
   */
  private isNew(): boolean {
    const { level, revision, appliedIndex, lastLogIndex } = this.raft.status();
    return (
      level === 0 && (this.enrollment.bootstrappedAtMs !== null || (revision === 0 && appliedIndex === lastLogIndex))
    );
  }

  /** Whether this node leads and no membership change is in progress. */
  private mayRaise(): boolean {
    const { phase, leaderId, nodeId, configurationIndex, commitIndex } = this.raft.status();
    return phase === 'running' && leaderId === nodeId && configurationIndex <= commitIndex;
  }

  private memberLevels(): MemberLevels {
    return { status: this.raft.status(), readableLevel: (id, instanceId) => this.raft.readableLevel(id, instanceId) };
  }
}
