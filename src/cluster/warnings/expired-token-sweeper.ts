import { Injectable } from '@nestjs/common';
import { RaftService } from '../../consensus/raft.service.js';
import { Periodic } from '../../platform/lifecycle/periodic-task.js';
import type { PeriodicTask } from '../../platform/lifecycle/periodic-task.js';
import { Gateway } from '../../services/gateway/gateway.js';
import { isRevoked } from '../../shared/rules/revoked-token.js';
import { KeyValueStore } from '../../state-machine/index.js';
import { WarningService } from './warning.service.js';

const proposalTimeoutMs = 2000;

/** Lets the leader delete tokens that expired long ago. That is permanent, so a majority of the members must confirm its clock. */
@Injectable()
@Periodic({ stage: 'member' })
export class ExpiredTokenSweeper implements PeriodicTask {
  readonly intervalMs = 5000;

  constructor(
    private readonly raft: RaftService,
    private readonly gateway: Gateway,
    private readonly store: KeyValueStore,
    private readonly warnings: WarningService,
  ) {}

  async run(signal: AbortSignal): Promise<void> {
    const beforeMs = Date.now();
    const isDue =
      this.raft.leaderTime !== null &&
      this.store
        .peek()
        .auth.tokens.longEnded(beforeMs)
        .some((token) => !isRevoked(token));
    if (isDue && (await this.warnings.isClockConfirmed(signal))) {
      // The clock may have been set during the comparison.
      const command = { kind: 'rights', step: 'expire', nowMs: Math.min(beforeMs, Date.now()) } as const;
      await this.gateway
        .proposeOwn<typeof command, null>({ command }, { timeoutMs: proposalTimeoutMs }, { noted: () => null })
        .catch(() => null);
    }
  }
}
