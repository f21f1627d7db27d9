import { Inject, Injectable } from '@nestjs/common';
import { NodeLifecycle } from '../platform/lifecycle/node-lifecycle.js';
import { revisionBump } from '../shared/rules/revision-bump.js';
import { CONSENSUS_SETTINGS } from './consensus.config.js';
import type { ConsensusSettings } from './consensus.config.js';
import { LogStore } from './ports/log-store.port.js';
import type { ForeignGreeting } from './ports/peer-transport.port.js';
import { RaftService } from './raft.service.js';
import { bootstrapClusterId } from './start/bootstrap.js';
import { secondCluster } from './start/second-cluster.js';

/**
 * Stops a first node that has lost its disk and bootstrapped again while the other members could not call it. It finds that out when one
 * of them calls, and stores it, so that no later start serves the second cluster either (ADR 42).
 */
@Injectable()
export class SecondClusterGuard {
  constructor(
    @Inject(CONSENSUS_SETTINGS) private readonly settings: ConsensusSettings,
    private readonly lifecycle: NodeLifecycle,
    private readonly raft: RaftService,
    private readonly log: LogStore,
  ) {}

  /** @param greeting - One that arrived while this node belongs to a cluster. Never rejects. */
  async judge({ clusterId, expectedInstanceId }: ForeignGreeting): Promise<void> {
    const { instanceId } = this.raft.status();
    if ((expectedInstanceId ?? instanceId) === instanceId || !this.isLoneFounder()) {
      return;
    }
    // A restore shows only once the log is replayed. Without a result, the next call of that member decides.
    const isCurrent = await this.raft.readOwn({ timeoutMs: this.settings.electionTimeoutMs }).then(
      () => true,
      () => false,
    );
    if (isCurrent && this.isLoneFounder()) {
      // On a full disk, the next start finds it out again.
      await this.log.setRival(clusterId).catch(() => undefined);
      this.lifecycle.fail(secondCluster(this.settings.id, clusterId));
    }
  }

  /** Whether nothing shows that an operator wants this cluster. An offline restore and a recovery give it another id. */
  private isLoneFounder(): boolean {
    const { nodeId: id, instanceId, clusterId, configuration, revision } = this.raft.status();
    const isFounder = clusterId === bootstrapClusterId([{ id, instanceId }]) && this.settings.bootstrapExpect === 0;
    return isFounder && configuration.members.length === 1 && revision < revisionBump;
  }
}
