import { Inject, Injectable } from '@nestjs/common';
import { SETTINGS } from '../../platform/config/config.module.js';
import type { Settings } from '../../platform/config/table/settings.js';
import { NoLeaderError, NoMemberError, ReadTimeoutError } from '../../consensus/callers/consensus.errors.js';
import { RaftService } from '../../consensus/raft.service.js';
import { Periodic } from '../../platform/lifecycle/periodic-task.js';
import type { PeriodicTask } from '../../platform/lifecycle/periodic-task.js';

/** Why a node is not current, as the code of a read that fails there. */
export type LagReason = 'NO_LEADER' | 'TIMEOUT';

/** An ordinary election is over within this many election timeouts. */
const electionTimeoutsMax = 2.5;

/** A node has caught up once it serves a read within this part of the election timeout. */
const caughtUpPart = 1 / 2;

/**
 * Decides whether this node is current, for readiness, watches, lock waits and connections (ADR 37).
 *
 * It times reads of its own. The number of unapplied entries says little: one entry can take a second, and a node whose messages are lost
 * does not learn of new ones.
 */
@Injectable()
@Periodic({ stage: 'listening' })
export class LagMonitor implements PeriodicTask {
  readonly intervalMs = 1000;
  private readonly listeners: ((reason: LagReason) => void)[] = [];
  private readonly electionMsMax: number;
  private isBehind = false;
  private isReading = false;
  /** The time of the first check after the latest successful read. */
  private waitingSinceMs: number | null = null;
  private wasPrompt = false;
  /** Shared by the readiness probes that arrive meanwhile. */
  private catchingUp: Promise<void> | null = null;

  constructor(
    private readonly raft: RaftService,
    @Inject(SETTINGS) private readonly settings: Settings,
  ) {
    this.electionMsMax = settings.electionTimeoutMs * electionTimeoutsMax;
  }

  /**
   * False once a read has timed out, or has waited for a leader for longer than an election takes, until the next one succeeds. A node
   * that was removed from its cluster is never current.
   */
  get isCurrent(): boolean {
    return !this.isBehind && this.raft.exclusion === null;
  }

  /** Does not await its read, so that the next runs can notice the lack of a leader meanwhile. */
  run(): void {
    const nowMs = performance.now();
    this.waitingSinceMs ??= nowMs;
    if (this.raft.leaderId === null && nowMs - this.waitingSinceMs > this.electionMsMax) {
      this.fallBehind('NO_LEADER');
    }
    if (!this.isReading) {
      void this.verify();
    }
  }

  /** Calls `listener` when the node stops being current, and again each time that is confirmed. */
  onBehind(listener: (reason: LagReason) => void): void {
    this.listeners.push(listener);
  }

  /**
   * Whether the node has served a read promptly since it was last behind. It waits for such a read if necessary. The limits for falling
   * behind and for catching up are far apart, so that a busy node does not keep entering and leaving a load balancer.
   */
  async hasCaughtUp(): Promise<boolean> {
    const { phase, leaderId, isReceivingSnapshot } = this.raft.status();
    if (isReceivingSnapshot || (phase !== 'running' && phase !== 'stopping')) {
      this.wasPrompt = false;
    } else if (!this.wasPrompt && leaderId !== null) {
      await (this.catchingUp ??= this.catchUp());
    }
    return this.wasPrompt;
  }

  private async catchUp(): Promise<void> {
    this.wasPrompt = (await this.read(this.settings.electionTimeoutMs * caughtUpPart)) === null;
    this.catchingUp = null;
  }

  private async verify(): Promise<void> {
    this.isReading = true;
    const error = await this.read(Math.max(this.settings.requestTimeoutMs, this.electionMsMax));
    this.isReading = false;
    // A node that is starting or has lost its storage refuses the read at once. It has no leader, so `run` decides.
    if (error instanceof ReadTimeoutError) {
      this.fallBehind('TIMEOUT');
    } else if (error instanceof NoLeaderError || error instanceof NoMemberError) {
      this.fallBehind('NO_LEADER');
    }
  }

  /** @returns The error, or null. */
  private async read(timeoutMs: number): Promise<unknown> {
    try {
      await this.raft.readOwn({ timeoutMs });
    } catch (error) {
      return error;
    }
    this.isBehind = false;
    this.waitingSinceMs = null;
    return null;
  }

  private fallBehind(reason: LagReason): void {
    this.isBehind = true;
    this.wasPrompt = false;
    for (const listener of this.listeners) {
      listener(reason);
    }
  }
}
