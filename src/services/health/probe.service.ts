import { Inject, Injectable } from '@nestjs/common';
import type { ProbeResult } from '../../shared/protocol/failover.js';
import { SETTINGS } from '../../platform/config/config.module.js';
import type { Settings } from '../../platform/config/table/settings.js';
import { RaftService } from '../../consensus/raft.service.js';
import type { MemberProgress } from '../../consensus/reports/raft-status.js';
import { levelMin } from '../../shared/rules/minimum-level.js';
import { levelRefusal } from '../gateway/required-level.js';

/** A member counts as failed after missing this many heartbeats. By default that is before a client's first probe. */
const missedHeartbeatsMax = 4;

/** A member that lacked committed entries at `sinceMs`, and how far its log reached. */
interface Backlog {
  readonly matchIndex: number;
  readonly sinceMs: number;
}

/** Tells a client whose request is overdue whether this node could serve it, and whether another node may have failed (ADR 37). */
@Injectable()
export class ProbeService {
  /** Shared by the probes that arrive meanwhile, because the route needs no token. */
  private running: Promise<ProbeResult> | null = null;
  private backlogs = new Map<string, Backlog>();

  constructor(
    private readonly raft: RaftService,
    @Inject(SETTINGS) private readonly settings: Settings,
  ) {}

  /** @throws ConsensusError. */
  probe(): Promise<ProbeResult> {
    return (this.running ??= this.run().finally(() => (this.running = null)));
  }

  private async run(): Promise<ProbeResult> {
    const { raft, settings } = this;
    await raft.readOwn({ timeoutMs: settings.requestTimeoutMs }, 'quorum');
    if (raft.level < levelMin) {
      throw levelRefusal({ current: raft.level, required: levelMin });
    }
    const { commitIndex } = raft.status();
    const members = (await raft.memberProgress()) ?? [];
    const silenceMsMax = missedHeartbeatsMax * settings.heartbeatIntervalMs;
    const isAnySilent = members.some(({ lastContactMs }) => (lastContactMs ?? Infinity) >= silenceMsMax);
    return { degraded: this.isAnyStuck(members.filter(({ matchIndex }) => matchIndex < commitIndex)) || isAnySilent };
  }

  /** A member whose disk hangs still responds to heartbeats. Only a comparison with earlier probes shows that it stores nothing. */
  private isAnyStuck(lagging: readonly MemberProgress[]): boolean {
    const nowMs = performance.now();
    this.backlogs = new Map(
      lagging.map(({ id, matchIndex }) => {
        const known = this.backlogs.get(id);
        return [id, known?.matchIndex === matchIndex ? known : { matchIndex, sinceMs: nowMs }];
      }),
    );
    return [...this.backlogs.values()].some(({ sinceMs }) => nowMs - sinceMs >= this.settings.electionTimeoutMs);
  }
}
