import { Inject, Injectable, Logger } from '@nestjs/common';
import { SETTINGS } from '../platform/config/config.module.js';
import type { Settings } from '../platform/config/table/settings.js';
import { Enrollment } from '../consensus/enrollment.js';
import { Replica } from '../consensus/replica.js';
import { RaftService } from '../consensus/raft.service.js';
import { assert } from '../shared/lib/assert.js';
import { ThrottledLogger } from '../shared/lib/throttled-logger.js';
import { NodeLifecycle } from '../platform/lifecycle/node-lifecycle.js';
import { AllowedAddresses } from '../platform/network/allowed-addresses.js';
import { securingCommands } from '../services/auth/securing-commands.js';
import { MemberClient } from './client/member-client.js';
import { Bootstrap } from './bootstrap/bootstrap.js';
import { firstLevelCommand } from './bootstrap/first-commands.js';
import { joinCluster } from './joining/joiner.js';
import { MembersFile } from './removal/members-file.js';

/** Makes a node a member: it resumes from its data, bootstraps a cluster, or joins one through `--join`. */
@Injectable()
export class ClusterStartup {
  private readonly logger = new Logger('Node');
  private readonly signal: AbortSignal;

  constructor(
    @Inject(SETTINGS) private readonly settings: Settings,
    private readonly raft: RaftService,
    private readonly replica: Replica,
    private readonly enrollment: Enrollment,
    private readonly bootstrap: Bootstrap,
    private readonly membersFile: MembersFile,
    private readonly client: MemberClient,
    private readonly addresses: AllowedAddresses,
    lifecycle: NodeLifecycle,
  ) {
    this.signal = lifecycle.createSignal();
  }

  /**
   * Starts the node from its stored data or, if it has none, joins or bootstraps a cluster. Resolves once the node
   * participates in the cluster.
   *
   * @throws The errors of `Replica.resume` and `Enrollment.bootstrap`; JoinRefusedError if the members refuse the node
   * permanently.
   */
  async enter(): Promise<void> {
    const { join, bootstrapExpect, rootTokenFile } = this.settings;
    if (await this.replica.resume(securingCommands(rootTokenFile))) {
      if (join.length > 0) {
        this.logger.log('this node has data and belongs to a cluster: --join is ignored');
      }
      void this.updateAddresses();
    } else if (join.length === 0) {
      await this.enrollment.bootstrapAlone([firstLevelCommand]);
    } else if (bootstrapExpect === 0 || !(await this.bootstrap.run(this.signal))) {
      await this.join();
    }
  }

  private async join(): Promise<void> {
    const { identity } = this.replica;
    assert(identity !== null, 'the node knows who it is');
    const { nodeId: id, instanceId } = identity;
    const {
      haddr: httpAddr,
      raddr: raftAddr,
      join: targets,
      learner,
      replace,
      rootTokenFile,
      tokenMode,
    } = this.settings;
    const { clusterId, members } = await joinCluster({
      targets,
      // The members file of the leader decides who may join.
      viaLeader: this.membersFile.isGiven,
      needsTokenMode: rootTokenFile !== null && tokenMode === 'refuse',
      self: {
        ...{ id, instanceId, httpAddr, raftAddr },
        ...(learner ? { learner } : {}),
        ...(replace ? { replace } : {}),
      },
      signal: this.signal,
      log: new ThrottledLogger(this.logger, performance),
      client: this.client,
    });
    this.addresses.addMembers(members);
    await this.enrollment.join(clusterId);
  }

  /** If this member's addresses differ from those in the configuration, joins again to update them. Never rejects. */
  private async updateAddresses(): Promise<void> {
    const { nodeId: id, instanceId, clusterId, configuration } = this.raft.status();
    const { haddr: httpAddr, raddr: raftAddr, join } = this.settings;
    const known = configuration.knows(id, instanceId) ? configuration.member(id) : undefined;
    if (known === undefined || (known.httpAddr === httpAddr && known.raftAddr === raftAddr)) {
      return;
    }
    this.logger.warn(
      `the addresses of this node change from ${known.httpAddr} and ${known.raftAddr} to ${httpAddr} and ${raftAddr}`,
    );
    const others = configuration.members.filter((member) => member.id !== id).map((member) => member.httpAddr);
    try {
      await joinCluster({
        targets: [...new Set([...others, ...join, httpAddr])],
        self: { id, instanceId, httpAddr, raftAddr, ...(clusterId === null ? {} : { clusterId }) },
        signal: this.signal,
        log: new ThrottledLogger(this.logger, performance),
        client: this.client,
      });
      this.logger.log('the cluster knows the new addresses of this node');
    } catch (error) {
      if (!this.signal.aborted) {
        const reason = error instanceof Error ? error.message : String(error);
        this.logger.error(`the cluster keeps the old addresses of this node: ${reason}`);
      }
    }
  }
}
