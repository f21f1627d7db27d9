import { readFile } from 'node:fs/promises';
import { Inject, Injectable, Logger } from '@nestjs/common';
import { SETTINGS } from '../../config/config.module.js';
import type { Settings } from '../../config/table/settings.js';
import { RaftService } from '../../consensus/raft.service.js';
import { Deferred } from '../../lib/deferred.js';
import { QuietLog } from '../../lib/quiet-log.js';
import { Watch } from '../../services/call/watch.js';
import { nextRecoveryStep, parseTicket } from './recovery-ticket.js';
import { RescueService } from './rescue.service.js';

const intervalMs = 1000;

/** What to do with the data of this instance before the node starts again in the same process. */
export interface Restart {
  readonly kind: 'recover' | 'rejoin';
  readonly instanceId: string;
}

/** Waits for a recovery ticket beside the members file, for nodes whose orchestrator never leaves them stopped. */
@Injectable()
export class RecoveryWatch extends Watch {
  private readonly log = new QuietLog(new Logger('Node'), performance);
  private readonly restart = new Deferred<Restart>();

  constructor(
    private readonly raft: RaftService,
    private readonly rescue: RescueService,
    @Inject(SETTINGS) private readonly settings: Settings,
  ) {
    super();
  }

  get whenToRestart(): Promise<Restart> {
    return this.restart.promise;
  }

  start(): void {
    if (this.settings.membersFile !== null) {
      this.lookEvery(intervalMs);
    }
  }

  protected override async lookOnce(): Promise<void> {
    const text = await readFile(`${this.settings.membersFile ?? ''}.recovery`, 'utf8').catch(() => '');
    const ticket = parseTicket(text);
    const { clusterId, instanceId, phase } = this.raft.status();
    if (text.trim() === '' || phase !== 'running') {
      return;
    }
    if (ticket?.clusterId !== clusterId) {
      this.log.onChange('log', 'the recovery ticket is used up, or not for this cluster', { subject: 'ticket' });
      return;
    }
    const step = nextRecoveryStep(ticket, await this.rescue.view());
    if (step.kind === 'refuse') {
      const line = `the recovery ticket is not applied: ${step.reason}; see raftctl recovery`;
      this.log.onChange('warn', line, { subject: 'ticket' });
    } else if (step.kind === 'invalidate') {
      // An idle cluster would leave the ticket valid for a later outage. A new leader appends an entry; a failure is retried.
      await this.raft.transferLeadership(null, { timeoutMs: 2 * this.settings.electionTimeoutMs }).catch(() => null);
    } else if (step.kind !== 'wait' && !this.stopping.signal.aborted) {
      this.restart.resolve({ kind: step.kind, instanceId });
    }
  }
}
