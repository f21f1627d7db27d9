import { MembershipConflictError, RemovalRefusedError } from '../../consensus/callers/consensus.errors.js';
import type { Configuration, RemovalRefusal } from '../../consensus/reports/raft-status.js';
import { Problem } from '../../services/context/problem.js';
import type { JoinBody } from '../dto/members.dto.js';

/** Why a member cannot be removed, and what to do about it. */
const removalDetails: Readonly<Record<RemovalRefusal, string>> = {
  unknownMember: 'No member has this id; nothing was changed. GET /cluster lists the members.',
  lastVoter:
    'This member is the only voter, and a cluster needs one; nothing was changed. Add another node first and wait for its promotion.',
  quorumAtRisk:
    'The leader has no contact with a majority of the remaining voters, so no write would succeed after the removal; nothing was changed. Bring the missing members back first, or add another node and wait for its promotion.',
};

/** The problem for a member that the leader refused to remove or replace; any other error as it is. */
export function removalProblem(error: unknown): unknown {
  return error instanceof RemovalRefusedError
    ? new Problem(error.reason === 'unknownMember' ? 'NOT_FOUND' : 'CONFLICT', removalDetails[error.reason])
    : error;
}

/**
 * The problem for a node that the leader refused to add; any other error as it is.
 *
 * @param configuration - The members as this node knows them: they show what the request conflicts with.
 */
export function joinProblem(error: unknown, request: JoinBody, configuration: Configuration): unknown {
  const detail = error instanceof MembershipConflictError ? conflictDetail(request, configuration) : null;
  return detail === null ? removalProblem(error) : new Problem('CONFLICT', `${detail} Nothing was changed.`);
}

/** Null if these members show no conflict: the leader knows later ones. */
function conflictDetail(request: JoinBody, configuration: Configuration): string | null {
  // A node always names its instance, and its operator types flags; a request by hand has fields.
  const isNode = request.instanceId !== null;
  const others = configuration.members.filter(({ id }) => id !== request.id);
  for (const [field, flag] of [
    ['httpAddr', '--haddr'],
    ['raftAddr', '--raddr'],
  ] as const) {
    const owner = others.find((member) => member[field] === request[field]);
    if (owner !== undefined) {
      return `${isNode ? flag : field} is the address of ${owner.id}: each member needs its own.`;
    }
  }
  if (configuration.member(request.id) === undefined) {
    return null;
  }
  return isNode
    ? `A member has this id. If its data is lost, run \`raftctl member replace ${request.id}\` or start it once with --replace. Otherwise use another --id.`
    : 'Another instance has this id. Choose another id or, if that instance is permanently lost, send "replace": true.';
}
