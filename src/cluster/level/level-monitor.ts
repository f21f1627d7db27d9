import { Inject, Injectable } from '@nestjs/common';
import { SETTINGS } from '../../platform/config/config.module.js';
import type { Settings } from '../../platform/config/table/settings.js';
import { RaftService } from '../../consensus/raft.service.js';
import type { RequestOptions } from '../../consensus/raft.service.js';
import { Periodic } from '../../platform/lifecycle/periodic-task.js';
import type { PeriodicTask } from '../../platform/lifecycle/periodic-task.js';
import { Gateway } from '../../services/gateway/gateway.js';
import { belowLevelMin, levelMin } from '../../shared/rules/minimum-level.js';
import { levelMax } from '../../state-machine/index.js';
import { commonLevel, membersBelow } from './member-levels.js';
import type { MemberLevels } from './member-levels.js';

/** Longest pause between two runs, in milliseconds. */
const intervalMsMax = 1000;

/** The pause below `levelMin`, where the node serves no write. */
const risingIntervalMs = 25;

/** How long the first run waits for the election of a lone node. */
const electionMsMax = 10_000;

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
  private hasWarned = false;

  constructor(
    private readonly raft: RaftService,
    private readonly gateway: Gateway,
    @Inject(SETTINGS) private readonly settings: Settings,
  ) {}

  get intervalMs(): number {
    return this.raft.level < levelMin ? risingIntervalMs : Math.min(intervalMsMax, this.settings.electionTimeoutMs);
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
    const level = this.raft.level < levelMin ? await this.firstLevel() : this.dueLevel();
    if (level !== null) {
      await this.raise(level, this.options).catch(() => {
        // The next run tries again, if this node still leads.
      });
    }
  }

  private get options(): RequestOptions {
    return { timeoutMs: 2 * this.settings.electionTimeoutMs };
  }

  /**
   * The level to which a leader raises old data, without waiting for other members: they have no version to roll back to. Null if
   * this node cannot raise it now, or was only replaying its log.
   */
  private async firstLevel(): Promise<number | null> {
    if (!(await this.catchUp()) || this.raft.level >= levelMin) {
      return null;
    }
    const { level, revision, leaderId, nodeId } = this.raft.status();
    if (leaderId === nodeId) {
      return levelMin;
    }
    const isNew = level === 0 && revision === 0;
    if (!isNew && !this.hasWarned && leaderId !== null && this.heldBackBy().includes(leaderId)) {
      // A leader of the last release waits for an hour, unless its cluster is new.
      this.hasWarned = true;
      this.raft.recordWarning(belowLevelMin(level));
    }
    return null;
  }

  /** A lone node is about to lead, so it has its level after its first run, before it serves any client. */
  private async catchUp(): Promise<boolean> {
    const { configuration, nodeId, leaderId } = this.raft.status();
    const isLone = configuration.members.length === 1 && configuration.isVoter(nodeId);
    if (!isLone && leaderId === null) {
      return false;
    }
    return this.raft.readOwn(isLone ? { timeoutMs: electionMsMax } : this.options).then(
      () => true,
      () => false,
    );
  }

  /** The higher level that all members have been able to read for long enough; null if there is none. */
  private dueLevel(): number | null {
    const level = this.mayRaise() ? this.nextLevel() : null;
    if (level === null) {
      this.pending = null;
      return null;
    }
    const nowMs = performance.now();
    if (this.pending?.level !== level) {
      this.pending = { level, sinceMs: nowMs };
    }
    return nowMs - this.pending.sinceMs < patienceMs ? null : level;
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
