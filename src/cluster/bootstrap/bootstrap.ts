import { setTimeout as sleep } from 'node:timers/promises';
import { Inject, Injectable, Logger } from '@nestjs/common';
import { SETTINGS } from '../../platform/config/config.module.js';
import type { Settings } from '../../platform/config/table/settings.js';
import { StartingError } from '../../consensus/callers/consensus.errors.js';
import { Enrollment } from '../../consensus/enrollment.js';
import { Replica } from '../../consensus/replica.js';
import { RaftService } from '../../consensus/raft.service.js';
import { bootstrapClusterId, bootstrapPosition } from '../../consensus/start/bootstrap.js';
import type { InitialMember } from '../../consensus/start/bootstrap.js';
import { assert } from '../../shared/lib/assert.js';
import { ThrottledLogger } from '../../shared/lib/throttled-logger.js';
import { levelMax } from '../../state-machine/index.js';
import { MemberClient } from '../client/member-client.js';
import type { PeerReport } from '../dto/bootstrap.dto.js';
import { emptyNodes, nameOf, nextStep } from './bootstrap-step.js';
import type { BootstrapStep } from './bootstrap-step.js';
import { firstCommands } from './first-commands.js';
import { resolvePeers } from '../../platform/network/resolve-peers.js';

/** The timeout for one response, and the mean delay between polls, in milliseconds. */
const RESPONSE_TIMEOUT_MS = 2000;
const PAUSE_MS = 250;

/**
 * Bootstraps a cluster from several empty nodes. Each one polls all addresses repeatedly, reports which nodes it sees,
 * and follows `nextStep`.
 */
@Injectable()
export class Bootstrap {
  private sees: readonly string[] = [];
  /** Of the latest poll, and of the last one that every node responded to: a founder can be down once it has stored its cluster. */
  private reports: { latest: readonly PeerReport[]; complete: readonly PeerReport[] } = { latest: [], complete: [] };
  /** Set before anything is stored. From then on this node reports itself as a member of that cluster. */
  private initialCluster: { readonly clusterId: string; readonly members: readonly InitialMember[] } | null = null;

  constructor(
    @Inject(SETTINGS) private readonly settings: Settings,
    private readonly replica: Replica,
    private readonly enrollment: Enrollment,
    private readonly raft: RaftService,
    private readonly client: MemberClient,
  ) {}

  /**
   * Resolves once this empty node is a member.
   *
   * @param signal - Aborts the polling, which rejects the promise.
   * @returns False if there is a cluster that it must join first.
   * @throws FoundingRefusedError if a cluster that knows the id of this node contacts it.
   */
  async run(signal: AbortSignal): Promise<boolean> {
    const log = new ThrottledLogger(new Logger('Node'), performance);
    for (;;) {
      const step = await this.poll(signal);
      switch (step.kind) {
        case 'join':
          return false;
        case 'adopt':
          await this.enrollment.join(step.clusterId);
          return true;
        case 'found':
          await this.bootstrap(step.founders);
          return true;
        case 'wait':
          log.waiting('', `waiting to bootstrap the cluster: ${step.reason}`);
      }
      await sleep(PAUSE_MS * (0.5 + Math.random()), undefined, { signal });
    }
  }

  /** What this node reports to the others. @throws StartingError before its data are loaded. */
  report(): PeerReport {
    const { identity } = this.replica;
    if (identity === null) {
      throw new StartingError('this node is loading its data');
    }
    const { nodeId, instanceId } = identity;
    const { haddr: httpAddr, raddr: raftAddr, bootstrapExpect } = this.settings;
    const { clusterId, configuration, configurationIndex } = this.raft.status();
    const known = configuration.members.map(initialMemberOf);
    return {
      ...{ nodeId, instanceId, httpAddr, raftAddr, expect: bootstrapExpect, levelMax },
      clusterId: clusterId ?? this.initialCluster?.clusterId ?? null,
      members: known.length > 0 ? known : (this.initialCluster?.members.map(initialMemberOf) ?? []),
      isFounding: known.length > 0 ? configurationIndex === bootstrapPosition.index : this.initialCluster !== null,
      sees: [...this.sees],
    };
  }

  private async poll(signal: AbortSignal): Promise<BootstrapStep> {
    const { identity } = this.replica;
    assert(identity !== null, 'the node knows who it is');
    const peers = await resolvePeers(this.settings.join);
    if (peers === null) {
      return { kind: 'wait', reason: 'a name of --join does not resolve' };
    }
    const responses = await Promise.all(
      peers.map(({ address, name }) =>
        this.client.bootstrapReport(address, { name, timeoutMs: RESPONSE_TIMEOUT_MS, signal }),
      ),
    );
    signal.throwIfAborted();
    const reports = responses.flatMap(({ report }) => report ?? []);
    const refusals = responses.flatMap(({ refusal }) => refusal ?? []);
    this.sees = emptyNodes(reports).map(nameOf);
    this.reports = { latest: reports, complete: reports.length === peers.length ? reports : this.reports.complete };
    const { nodeId: id, instanceId } = identity;
    const { bootstrapExpect: expect } = this.settings;
    const step = nextStep({ own: { id, instanceId }, expect, addressCount: peers.length, reports });
    return step.kind === 'wait' ? { ...step, reason: [step.reason, ...refusals].join('; ') } : step;
  }

  private async bootstrap(members: readonly InitialMember[]): Promise<void> {
    this.initialCluster = { clusterId: bootstrapClusterId(members), members };
    await this.enrollment.bootstrap(
      members,
      firstCommands(members, [...this.reports.latest, ...this.reports.complete]),
    );
  }
}

function initialMemberOf({ id, instanceId, httpAddr, raftAddr }: InitialMember): InitialMember {
  return { id, instanceId, httpAddr, raftAddr };
}
