import { isDeepStrictEqual } from 'node:util';
import { Inject, Injectable } from '@nestjs/common';
import type { QuotaUsage } from '../../shared/protocol/cluster.js';
import { SETTINGS } from '../../platform/config/config.module.js';
import type { Settings } from '../../platform/config/table/settings.js';
import { RaftService } from '../../consensus/raft.service.js';
import { sizeText } from '../../shared/lib/size-text.js';
import { Periodic } from '../../platform/lifecycle/periodic-task.js';
import type { PeriodicTask } from '../../platform/lifecycle/periodic-task.js';
import { Metrics } from '../../platform/metrics/metrics.js';
import { KeyValueStore } from '../../state-machine/index.js';
import type { QuotaCommand } from '../../state-machine/index.js';
import { Gateway } from '../gateway/gateway.js';
import { quotaRemedy } from '../gateway/refusals.js';

/** The alarm holds from the first part of the quota. It is logged again only after usage fell below the second. */
const alarmParts = { raised: 0.8, rearmed: 0.75 } as const;

/** Writes with an idempotency key remove expired responses. The leader does so if none came for this long, in milliseconds. */
const expiryDelayMs = 10_000;

/** Keeps the replicated quota in step with the members and their settings, and reports its usage. */
@Injectable()
@Periodic({ stage: 'member', firstRun: 'awaited', order: 3 })
export class QuotaService implements PeriodicTask {
  readonly intervalMs = 250;
  private warnedAtMs: number | null = null;

  constructor(
    private readonly raft: RaftService,
    private readonly gateway: Gateway,
    private readonly store: KeyValueStore,
    @Inject(SETTINGS) private readonly settings: Settings,
    metrics: Metrics,
  ) {
    metrics.memoryLimitBytes.set(settings.memoryBytes);
    metrics.onScrape(() => {
      const { usedBytes, limitBytes } = this.usage();
      metrics.storeUsedBytes.set(usedBytes);
      metrics.storeLimitBytes.set(limitBytes);
      metrics.idempotencyBytes.set(store.peek().idempotency.memoryBytes);
    });
  }

  /** Until the cluster has a quota, the limit is that of this node. */
  usage(): QuotaUsage {
    const { lowest } = this.store.peek().quota.capacities;
    const quota = lowest ?? this.gateway.ownCapacity;
    return {
      usedBytes: this.store.peek().quota.usedBytes(quota),
      limitBytes: quota.storeBytes,
      limitedBy: lowest?.id ?? null,
    };
  }

  /** Null while the store is not nearly full. */
  alarm(
    usage = this.usage(),
  ): { readonly members: string[]; readonly detail: string; readonly sinceMs: number } | null {
    const { usedBytes, limitBytes, limitedBy } = usage;
    if (usedBytes < limitBytes * alarmParts.raised) {
      return null;
    }
    const remedy = quotaRemedy({ usedBytes, dataBytes: this.store.peek().quota.dataBytes });
    const percent = Math.floor((100 * usedBytes) / limitBytes);
    return {
      members: [limitedBy ?? this.settings.id],
      detail: `the store uses ${percent} % of its quota of ${sizeText(limitBytes)}; writes beyond it are refused. ${remedy}`,
      sinceMs: this.warnedAtMs === null ? 0 : Math.round(performance.now() - this.warnedAtMs),
    };
  }

  /** After the first run, a node that bootstrapped a cluster alone has its quota. */
  async run(): Promise<void> {
    this.maybeWarn();
    const command = this.raft.leaderId === null ? null : this.nextCommand();
    if (command === null) {
      return;
    }
    const options = { timeoutMs: 2 * this.settings.electionTimeoutMs };
    await this.gateway.proposeOwn({ command }, options, { noted: () => undefined }).catch(() => {
      // The next run tries again.
    });
  }

  private nextCommand(): QuotaCommand | null {
    const { configuration, isInConfiguration } = this.raft;
    const { members } = this.store.peek().quota.capacities;
    const { ownCapacity } = this.gateway;
    if (isInConfiguration && !members.some((member) => isDeepStrictEqual(member, ownCapacity))) {
      return { kind: 'quota', step: 'announce', capacity: ownCapacity };
    }
    const time = this.raft.leaderTime;
    if (time === null) {
      return null;
    }
    const removed = members.find(({ id }) => configuration.member(id) === undefined);
    if (removed !== undefined) {
      return { kind: 'quota', step: 'forget', id: removed.id };
    }
    const dueMs = (this.store.peek().idempotency.nextExpiryMs ?? Infinity) + expiryDelayMs;
    return time.logMs >= dueMs ? { kind: 'quota', step: 'expire' } : null;
  }

  private maybeWarn(): void {
    const usage = this.usage();
    const { usedBytes, limitBytes } = usage;
    const alarm = this.alarm(usage);
    if (alarm !== null && this.warnedAtMs === null) {
      this.warnedAtMs = performance.now();
      this.raft.recordWarning(alarm.detail);
    } else if (this.warnedAtMs !== null && usedBytes < limitBytes * alarmParts.rearmed && !this.raft.isReplaying) {
      this.warnedAtMs = null;
      this.raft.recordEvent(`the store has room again: it uses ${sizeText(usedBytes)} of ${sizeText(limitBytes)}`);
    }
  }
}
