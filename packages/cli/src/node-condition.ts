import type { Cluster, NodeStatus } from '../../../src/shared/protocol/cluster.js';
import { inLine } from './output/escape.js';

/** Why the responding node cannot serve requests, and what to do. Null if it can, or if an alarm says why. */
export function nodeCondition(
  node: NodeStatus['node'],
  { leaderId, alarms }: Pick<Cluster, 'leaderId' | 'alarms'>,
): string | null {
  const askAnother = 'To see the members, ask another node with --endpoints.';
  const failure = storageFailure(node);
  if (failure !== null) {
    return `${failure}\nCheck its Postgres server or its disk. ${askAnother}`;
  }
  if (node.phase === 'starting') {
    return `${node.id} is loading its data. ${askAnother}`;
  }
  if (node.exclusion !== null) {
    return `${node.id} is no longer a member; its log says how it can join again. ${askAnother}`;
  }
  return leaderId === null && alarms.length === 0
    ? `${node.id} knows no leader. If that lasts longer than an election, check the other nodes and the network.`
    : null;
}

export function storageFailure({ id, failure }: NodeStatus['node']): string | null {
  return failure === null ? null : `The storage of ${id} is unavailable: ${inLine(failure)}`;
}
