import { Injectable } from '@nestjs/common';
import { RaftService } from '../../consensus/raft.service.js';
import { Periodic } from '../../platform/lifecycle/periodic-task.js';
import type { PeriodicTask } from '../../platform/lifecycle/periodic-task.js';
import { KeyValueStore } from '../../state-machine/index.js';
import { Gateway } from '../gateway/gateway.js';
import { checkIntervalMs, ExpirySchedule } from './expiry-schedule.js';

const proposalTimeoutMs = 2000;

const expire = { command: { kind: 'lease', step: 'expire' } } as const;

/** On the leader, proposes the expiry of leases, keys and locks. A cluster that has none writes nothing. */
@Injectable()
@Periodic({ stage: 'member', firstRun: 'immediate' })
export class LeaseReaper implements PeriodicTask {
  readonly intervalMs = checkIntervalMs;
  private readonly schedule: ExpirySchedule;

  constructor(
    private readonly raft: RaftService,
    private readonly gateway: Gateway,
    store: KeyValueStore,
  ) {
    this.schedule = new ExpirySchedule(store, performance.now());
  }

  async run(signal: AbortSignal): Promise<void> {
    const mayExpire = this.schedule.begin(performance.now());
    while (mayExpire && this.schedule.isDue(this.raft.leaderTime?.logMs ?? null) && (await this.expire())) {
      signal.throwIfAborted();
    }
    this.schedule.end(performance.now());
  }

  /** @returns Whether more may be due to expire. */
  private async expire(): Promise<boolean> {
    try {
      return await this.gateway.proposeOwn(
        expire,
        { timeoutMs: proposalTimeoutMs },
        { expired: ({ hasMore }) => hasMore },
      );
    } catch {
      // The next run tries again, if this node still leads.
      return false;
    }
  }
}
