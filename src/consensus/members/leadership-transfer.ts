import type { LeadershipTransferRequest } from '../ports/member-messages.js';
import type { NodeId, RaftCore } from '../../raft/index.js';
import type { MemberMessenger } from './member-messenger.js';

/** Forwards requests for a leadership transfer to the leader. */
export class LeadershipTransfers {
  constructor(
    private readonly core: RaftCore,
    private readonly messenger: MemberMessenger,
  ) {}

  /**
   * Transfers leadership to `target` where this node leads, and asks the leader to do so where it follows one.
   *
   * @param target - Null: the leader chooses.
   */
  start(target: NodeId | null): void {
    const { isLeader, leaderId } = this.core.state;
    if (isLeader) {
      this.core.transferLeadership(target);
    } else if (leaderId !== null) {
      this.messenger.send({ type: 'leadershipTransferRequest', to: leaderId, target });
    }
  }

  /** Another member asks this leader. A transfer in progress continues. */
  step(message: LeadershipTransferRequest): void {
    if (this.core.state.leadershipTransfer === null && this.messenger.isToLeader(message)) {
      this.core.transferLeadership(message.target);
    }
  }
}
