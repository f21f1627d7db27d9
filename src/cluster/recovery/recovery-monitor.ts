import { Inject, Injectable, Logger } from '@nestjs/common';
import { SETTINGS } from '../../platform/config/config.module.js';
import type { Settings } from '../../platform/config/table/settings.js';
import { RaftService } from '../../consensus/raft.service.js';
import { readMountedText } from '../../shared/io/mounted-files.js';
import { ThrottledLogger } from '../../shared/lib/throttled-logger.js';
import { NodeLifecycle } from '../../platform/lifecycle/node-lifecycle.js';
import { Periodic } from '../../platform/lifecycle/periodic-task.js';
import type { PeriodicTask } from '../../platform/lifecycle/periodic-task.js';
import { nextRecoveryStep, parseTicket } from './recovery-ticket.js';
import { RecoveryStatusService } from './recovery-status.service.js';

const intervalMs = 1000;

/**
 * Polls for a recovery ticket next to the members file. This allows recovery under an orchestrator that never leaves a
 * node stopped.
 */
@Injectable()
@Periodic({ stage: 'member' })
export class RecoveryMonitor implements PeriodicTask {
  private readonly log = new ThrottledLogger(new Logger('Node'), performance);

  constructor(
    private readonly raft: RaftService,
    private readonly recovery: RecoveryStatusService,
    private readonly lifecycle: NodeLifecycle,
    @Inject(SETTINGS) private readonly settings: Settings,
  ) {}

  get intervalMs(): number | null {
    return this.settings.membersFile === null ? null : intervalMs;
  }

  async run(signal: AbortSignal): Promise<void> {
    // If this file hangs, the next read of the members file reports it.
    const text = await readMountedText(`${this.settings.membersFile ?? ''}.recovery`).catch(() => '');
    const ticket = parseTicket(text);
    const { clusterId, instanceId, phase } = this.raft.status();
    if (text.trim() === '' || phase !== 'running') {
      return;
    }
    if (ticket?.clusterId !== clusterId) {
      this.log.onChange('log', 'the recovery ticket is used up, or not for this cluster', { subject: 'ticket' });
      return;
    }
    const step = nextRecoveryStep(ticket, await this.recovery.view(signal));
    if (step.kind === 'refuse') {
      const line = `the recovery ticket is not applied: ${step.reason}; see raftctl recovery`;
      this.log.onChange('warn', line, { subject: 'ticket' });
    } else if (step.kind === 'invalidate') {
      // An idle cluster would leave the ticket valid for a later outage. A new leader appends an entry; a failure is retried.
      await this.raft.transferLeadership(null, { timeoutMs: 2 * this.settings.electionTimeoutMs }).catch(() => null);
    } else if (step.kind !== 'wait') {
      this.lifecycle.requestRestart({ kind: step.kind, instanceId });
    }
  }
}
