import { Inject, Injectable } from '@nestjs/common';
import { SETTINGS } from '../../platform/config/config.module.js';
import type { Settings } from '../../platform/config/table/settings.js';
import { RaftService } from '../../consensus/raft.service.js';
import type { MemberProgress } from '../../consensus/reports/raft-status.js';
import { counted } from '../../shared/lib/counted.js';
import { oneLine } from '../../shared/lib/one-line.js';
import { ThrottledLogger } from '../../shared/lib/throttled-logger.js';
import { Periodic } from '../../platform/lifecycle/periodic-task.js';
import type { PeriodicTask } from '../../platform/lifecycle/periodic-task.js';
import { DeadMembers } from './dead-members.js';
import { MembersFile } from './members-file.js';
import { removalProblem } from './refused-change.js';
import { nextSurplusStep } from './surplus-members.js';
import type { SurplusStep } from './surplus-members.js';

/** Longest pause between two runs, in milliseconds. */
const intervalMsMax = 1000;

/** Characters of the reason for a refusal that are shown. */
const shownTextMax = 200;

/**
 * Has the leader remove members, one at a time: those that the members file has no place for (docs/internals/adr/0010 says why this way), and those
 * without contact for as long as a setting says. A refused removal is tried again at the next run.
 */
@Injectable()
@Periodic({ stage: 'member' })
export class MemberRemoval implements PeriodicTask {
  private readonly deadMembers: DeadMembers;
  private readonly events: ThrottledLogger;

  constructor(
    private readonly raft: RaftService,
    private readonly file: MembersFile,
    @Inject(SETTINGS) private readonly settings: Settings,
  ) {
    const { removeDeadAfterMs: afterMs, removeDeadVotersMin: votersMin, electionTimeoutMs: silentMs } = settings;
    this.deadMembers = new DeadMembers({ afterMs, silentMs, votersMin });
    const note = (line: string): void => {
      raft.recordEvent(line);
    };
    this.events = new ThrottledLogger({ log: note, warn: note }, performance);
  }

  get intervalMs(): number | null {
    const { removeDeadAfterMs, electionTimeoutMs } = this.settings;
    return this.file.isGiven || removeDeadAfterMs > 0 ? Math.min(intervalMsMax, electionTimeoutMs) : null;
  }

  async run(signal: AbortSignal): Promise<void> {
    const { nodeId, leaderId, phase } = this.raft.status();
    const progress = leaderId === nodeId && phase === 'running' ? await this.raft.memberProgress() : null;
    signal.throwIfAborted();
    this.removeDead(progress);
    await this.removeSurplus(progress);
  }

  private removeDead(progress: readonly MemberProgress[] | null): void {
    const status = this.raft.status();
    const dead = this.deadMembers.next({ nowMs: performance.now(), status, progress });
    if (dead !== null) {
      const { id, instanceId } = dead;
      const { term } = status;
      const line = `the leader had no contact with ${id} for ${this.settings.removeDeadAfterMs} ms and removes it`;
      this.events.onChange('log', line, { subject: 'dead', state: `${instanceId} ${term}` });
      this.raft.removeSilent({ id, instanceId, term });
    }
  }

  private async removeSurplus(progress: readonly MemberProgress[] | null): Promise<void> {
    const { count, isDraining } = this.file;
    const status = this.raft.status();
    if (count === null || isDraining || progress === null || status.leaderId !== status.nodeId) {
      this.events.forget('surplus');
      return;
    }
    try {
      await this.act(
        nextSurplusStep({ status, progress, count }),
        `the members file asks for ${counted(count, 'member')}`,
      );
    } catch (error) {
      const reason = removalProblem(error);
      const text = reason instanceof Error ? reason.message : String(reason);
      this.record(`a member that is to be removed stays for now: ${oneLine(text, shownTextMax)}`);
    }
  }

  /** Waits no longer than an election takes: the next leader looks for itself. */
  private async act(step: SurplusStep, wanted: string): Promise<void> {
    const options = { timeoutMs: 2 * this.settings.electionTimeoutMs };
    switch (step.kind) {
      case 'none':
        this.events.forget('surplus');
        return;
      case 'wait':
        this.record(`${wanted}; a member that is to be removed stays for now: ${step.reason}`);
        return;
      case 'remove':
        this.record(`${wanted}: the leader removes ${step.id}`);
        await this.raft.changeMembership({ kind: 'remove', id: step.id }, options);
        return;
      case 'transferLeadership':
        this.record(`${wanted}: the leader is to be removed and transfers leadership to ${step.to}`);
        await this.raft.transferLeadership(step.to, options);
    }
  }

  private record(line: string): void {
    this.events.onChange('log', line, { subject: 'surplus' });
  }
}
