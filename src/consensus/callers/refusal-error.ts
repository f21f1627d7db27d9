import type { ProposalRefusal } from '../../raft/index.js';
import {
  ChangeInProgressError,
  MembershipConflictError,
  OutdatedChangeError,
  OverloadedError,
  RemovalRefusedError,
  StorageFullError,
} from './consensus.errors.js';
import type { ConsensusError } from './consensus.errors.js';

/** The error for a caller whose proposal the leader refused; null: the proposal waits and is sent again. */
export function refusalError(reason: ProposalRefusal): ConsensusError | null {
  switch (reason) {
    case 'overloaded':
      return new OverloadedError('the log of the leader is full until it is compacted');
    case 'storageFull':
      return new StorageFullError('free disk space is below the reserve');
    case 'changeInProgress':
      return new ChangeInProgressError('another membership change is in progress');
    case 'conflict':
      return new MembershipConflictError('the change conflicts with the current membership');
    case 'outdated':
      return new OutdatedChangeError('the change has expired, or the members have changed since');
    case 'unknownMember':
    case 'lastVoter':
    case 'quorumAtRisk':
      return new RemovalRefusedError(reason);
    case 'notLeader':
    case 'transferring':
    case 'notReady':
      return null;
  }
}
