import type { RaftService } from '../../consensus/raft.service.js';
import type { RaftStatus } from '../../consensus/reports/raft-status.js';

/**
 * Finds out whether a started voter could form a majority without the leader.
 *
 * Two pods that restart one after the other can both find the other's old address in a DNS cache, and reach only the
 * leader. A rollout that stopped the leader then would leave no quorum. Once it has reached all, broken connections do
 * not count: the node still serves requests.
 */
export class PeerReach {
  private hasReachedAll = false;

  constructor(private readonly raft: Pick<RaftService, 'isConnectedTo' | 'memberProgress'>) {}

  /** The number of voters that this node has no connection to, apart from those that the leader has lost too. */
  async countUnreached({ nodeId, leaderId, configuration }: RaftStatus): Promise<number> {
    if (this.hasReachedAll || !configuration.isVoter(nodeId)) {
      return 0;
    }
    const unconnected = configuration.voterIds.filter((id) => id !== nodeId && !this.raft.isConnectedTo(id));
    const progress = unconnected.length === 0 ? null : await this.raft.memberProgress();
    const unreached = unconnected.filter((id) => progress?.find((member) => member.id === id)?.healthy !== false);
    this.hasReachedAll ||= unconnected.length === 0 && leaderId !== null;
    return unreached.length;
  }
}
