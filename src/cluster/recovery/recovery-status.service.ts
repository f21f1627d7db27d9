import { Inject, Injectable } from '@nestjs/common';
import { SETTINGS } from '../../platform/config/config.module.js';
import type { Settings } from '../../platform/config/table/settings.js';
import { StartingError } from '../../consensus/callers/consensus.errors.js';
import { RaftService } from '../../consensus/raft.service.js';
import { shownPhase } from '../../consensus/reports/raft-status.js';
import type { RaftStatus } from '../../consensus/reports/raft-status.js';
import { MemberClient } from '../client/member-client.js';
import type { MemberStatus } from '../dto/member-views.dto.js';
import type { RecoveryView } from './recovery.dto.js';
import { adviceOn, chooseSurvivor, reasonAgainst, stateOf } from './survivors.js';

type Member = RaftStatus['configuration']['members'][number];
type MemberView = RecoveryView['members'][number];

/** How long to wait for a member's response, in election timeouts. The member may be busy loading its data. */
const patienceTimeouts = 2;

/**
 * Reports which members survive, and on which of them to run `raftd recover`. That command is in
 * raftd/subcommands/recover-data.ts, and consensus/start/recovery.ts plans its change to the log.
 */
@Injectable()
export class RecoveryStatusService {
  constructor(
    private readonly raft: RaftService,
    @Inject(SETTINGS) private readonly settings: Settings,
    private readonly client: MemberClient,
  ) {}

  /**
   * Requests the status of all members.
   *
   * @throws StartingError before the data are loaded; the reason of `signal` if it aborts.
   */
  async view(signal?: AbortSignal): Promise<RecoveryView> {
    const { phase, configuration } = this.raft.status();
    if (phase === 'starting') {
      throw new StartingError('this node is loading its data');
    }
    const members = await Promise.all(configuration.members.map((member) => this.survey(member, signal)));
    // Aborted requests would count as absent members, and so as a lost quorum.
    signal?.throwIfAborted();
    const status = this.raft.status();
    const { quorumSize: quorum } = configuration;
    const voters = members.filter(({ state, voter }) => voter && (state === 'present' || state === 'unclear')).length;
    const findings = { status, members, voters, quorum, takesTicket: this.settings.membersFile !== null };
    const against = reasonAgainst(findings);
    const isClear = members.every(({ state }) => state !== 'unclear');
    const chosen = against === null && isClear ? chooseSurvivor(members.filter(isKnown)) : null;
    return {
      ...{ clusterId: status.clusterId, nodeId: status.nodeId },
      ...{ lastIndex: status.durableIndex, lastTerm: status.durableTerm, commitIndex: status.commitIndex },
      ...{ term: status.term, leaderId: status.leaderId, quorum, members },
      isQuorumLost: against === null,
      choose: chosen?.id ?? null,
      advice: against ?? adviceOn(findings, chosen),
    };
  }

  private async survey(member: Member, signal: AbortSignal | undefined): Promise<MemberView> {
    const status = this.raft.status();
    const { id, httpAddr, role } = member;
    const timeoutMs = patienceTimeouts * this.settings.electionTimeoutMs;
    const found = id === status.nodeId ? ownStatus(status) : await this.client.status(httpAddr, { timeoutMs, signal });
    const state = stateOf(found, member, status.clusterId);
    const known = state === 'present' ? found : null;
    return {
      ...{ id, httpAddr, voter: role === 'voter', state },
      lastIndex: known?.log.durableIndex ?? null,
      lastTerm: known?.log.durableTerm ?? null,
      commitIndex: known?.raft.commitIndex ?? null,
    };
  }
}

function ownStatus(status: RaftStatus): MemberStatus {
  const { nodeId: id, instanceId, clusterId, phase, commitIndex, durableIndex, durableTerm } = status;
  return {
    node: { id, instanceId, clusterId, phase: shownPhase(phase) },
    raft: { commitIndex },
    log: { durableIndex, durableTerm },
  };
}

function isKnown(member: MemberView): member is MemberView & { lastIndex: number; lastTerm: number } {
  return member.lastIndex !== null && member.lastTerm !== null;
}
