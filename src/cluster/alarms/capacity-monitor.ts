import { Inject, Injectable } from '@nestjs/common';
import { SETTINGS } from '../../platform/config/config.module.js';
import type { Settings } from '../../platform/config/table/settings.js';
import { RaftService } from '../../consensus/raft.service.js';
import type { RaftStatus } from '../../consensus/reports/raft-status.js';
import { Periodic } from '../../platform/lifecycle/periodic-task.js';
import type { PeriodicTask } from '../../platform/lifecycle/periodic-task.js';
import type { ClusterView } from '../dto/cluster.dto.js';
import { capacityAlarms } from './capacity-alarms.js';
import type { CapacityAlarm } from './capacity-alarms.js';

/** Under overload the log is full before each snapshot. An alarm is logged at most once in this time. */
const warningIntervalMs = 60_000;

/** Raises the alarms for a full disk and a full log. */
@Injectable()
@Periodic({ stage: 'member' })
export class CapacityMonitor implements PeriodicTask {
  private raisedAtMs = new Map<CapacityAlarm['code'], number>();
  private readonly warnedAtMs = new Map<CapacityAlarm['code'], number>();

  constructor(
    private readonly raft: RaftService,
    @Inject(SETTINGS) private readonly settings: Settings,
  ) {}

  get intervalMs(): number {
    return this.settings.electionTimeoutMs;
  }

  /** The alarms of this moment. Logs those that are new. */
  alarms(status: RaftStatus): ClusterView['alarms'] {
    const nowMs = performance.now();
    const before = this.raisedAtMs;
    this.raisedAtMs = new Map();
    return capacityAlarms(status, this.settings.logBytesMax).map((state) => {
      const { code, detail } = state;
      if (!before.has(code) && nowMs - (this.warnedAtMs.get(code) ?? -Infinity) >= warningIntervalMs) {
        this.warnedAtMs.set(code, nowMs);
        this.raft.recordWarning(detail);
      }
      const raisedAtMs = before.get(code) ?? nowMs;
      this.raisedAtMs.set(code, raisedAtMs);
      return { ...state, index: status.commitIndex, sinceMs: Math.round(nowMs - raisedAtMs) };
    });
  }

  run(): void {
    this.alarms(this.raft.status());
  }
}
