import { Inject, Injectable } from '@nestjs/common';
import { programVersion } from '../platform/config/reading/program-version.js';
import { Metrics } from '../platform/metrics/metrics.js';
import { CONSENSUS_SETTINGS } from './consensus.config.js';
import type { ConsensusSettings } from './consensus.config.js';
import { Replica } from './replica.js';
import { RaftService } from './raft.service.js';
import { failuresTolerated } from './reports/raft-status.js';
import type { MemberProgress, RaftStatus } from './reports/raft-status.js';
import type { StorageSizes } from './reports/storage-sizes.js';

/** Sets the metrics of a node each time that they are read. */
@Injectable()
export class NodeMetrics {
  constructor(
    @Inject(CONSENSUS_SETTINGS) private readonly settings: ConsensusSettings,
    private readonly metrics: Metrics,
    private readonly raft: RaftService,
    private readonly replica: Replica,
  ) {
    metrics.info.set({ node: settings.id, version: programVersion, storage: settings.storage }, 1);
    metrics.onScrape(() => this.collect());
  }

  private async collect(): Promise<void> {
    const status = this.raft.status();
    this.collectRaft(status);
    this.collectStorage(status, await this.raft.storageSizes());
    this.collectCluster(status, status.leaderId === status.nodeId ? await this.raft.memberProgress() : null);
  }

  private collectRaft(status: RaftStatus): void {
    const { metrics, replica } = this;
    metrics.isLeader.set(Number(status.leaderId === status.nodeId));
    metrics.hasLeader.set(Number(status.leaderId !== null));
    metrics.term.set(status.term);
    metrics.commitIndex.set(status.commitIndex);
    metrics.appliedIndex.set(status.appliedIndex);
    metrics.lag.set(status.lagEntries);
    metrics.lastLogIndex.set(status.lastLogIndex);
    metrics.snapshotIndex.set(status.snapshotIndex);
    metrics.logBytes.set(status.logBytes);
    metrics.revision.set(status.revision);
    setOrForget(metrics.leaderContact, status.lastContactMs === null ? null : status.lastContactMs / 1000);
    metrics.heartbeatRounds.reset();
    metrics.heartbeatRounds.inc(replica.node?.core.state.round ?? 0);
    metrics.proposalsPending.set(replica.node?.loop.proposals.size ?? 0);
    metrics.readsPending.set(replica.node?.loop.reads.size ?? 0);
  }

  private collectStorage(status: RaftStatus, { usedBytes, freeBytes }: StorageSizes): void {
    const { metrics } = this;
    setOrForget(metrics.storageUsedBytes, usedBytes);
    setOrForget(metrics.storageFreeBytes, freeBytes);
    // A node that waits for space has no core, so its status does not show it.
    const isShort = freeBytes !== null && freeBytes < this.settings.storageReserveBytes;
    metrics.storageFull.set(Number(status.isStorageFull || isShort));
    metrics.storageStalled.set(Number(status.isStorageStalled));
    metrics.asyncStandby.set(Number(this.replica.hasAsyncStandby));
    metrics.storageAway.set(Number(status.failure !== null));
  }

  /** Removes what only the leader knows from other nodes, and members that are gone. */
  private collectCluster(status: RaftStatus, progress: readonly MemberProgress[] | null): void {
    const { metrics } = this;
    const { configuration, findings } = status;
    const voters = configuration.voterIds.length;
    metrics.members.set({ role: 'voter' }, voters);
    metrics.members.set({ role: 'learner' }, configuration.members.length - voters);
    metrics.comparedIndex.set(findings.comparedIndex);
    metrics.divergences.set(findings.divergences.reduce((sum, { members }) => sum + members.length, 0));
    metrics.peerLag.reset();
    metrics.peerContact.reset();
    setOrForget(metrics.failuresTolerated, failuresTolerated(configuration, progress));
    for (const { id, matchIndex, lastContactMs } of progress ?? []) {
      if (id !== this.settings.id) {
        metrics.peerLag.set({ peer: id }, Math.max(0, status.lastLogIndex - matchIndex));
        if (lastContactMs !== null) {
          metrics.peerContact.set({ peer: id }, lastContactMs / 1000);
        }
      }
    }
  }
}

/** Removes a gauge whose value is unknown: it would show 0. */
function setOrForget(gauge: Metrics['storageFreeBytes'], value: number | null): void {
  if (value === null) {
    gauge.remove();
  } else {
    gauge.set(value);
  }
}
