import type { InstanceId, LogIndex, NodeId } from './types.js';
import type { Configuration, Member } from './configuration.js';

/**
 * One step from a configuration to the next; each adds or removes at most one voter (Ongaro 2014 §4.1).
 *
 * - `join`: a node asks to be a member. The same id and instance again updates the addresses.
 * - `promote`: the leader makes a learner a voter (§4.2.1).
 * - `remove`: removes a member.
 */
export type MembershipChange = { readonly condition?: ChangeCondition } & (
  | {
      readonly kind: 'join';
      readonly member: JoinRequest;
      /** Replaces a different instance that has the same id, or any instance with that id if `instanceId` is null. */
      readonly replace: boolean;
    }
  | { readonly kind: 'promote'; readonly id: NodeId; readonly instanceId: InstanceId }
  | { readonly kind: 'remove'; readonly id: NodeId }
);

/**
 * Makes the leader refuse a delayed change (ADR 36). Of all changes with the same condition, at most one is committed.
 */
export interface ChangeCondition {
  /** The members must not have changed after this committed entry. */
  readonly unchangedSince: LogIndex;
  /** The log time must be below this. */
  readonly expiresMs: number;
}

/** The joining node. A null `instanceId` (in manual requests) means the instance that currently has the id. */
export interface JoinRequest {
  readonly id: NodeId;
  readonly instanceId: InstanceId | null;
  readonly httpAddr: string;
  readonly raftAddr: string;
  /** If false, the node remains a learner permanently. */
  readonly promote: boolean;
}

/** Placeholder for a member whose instance id is not known yet. It matches no real instance. */
export const unknownInstance: InstanceId = '';

/**
 * The configuration after the change, or null if the change conflicts with `configuration`. Whether it is safe to lose
 * a voter is checked separately, by `voterLossRefusal`.
 *
 * A node joins as a learner, so that it counts in no quorum until it has caught up (Ongaro 2014 §4.2.1).
 */
export function nextConfiguration(configuration: Configuration, change: MembershipChange): Configuration | null {
  switch (change.kind) {
    case 'join':
      return join(configuration, change.member, change.replace);
    case 'promote':
      return promote(configuration, change);
    case 'remove':
      return configuration.member(change.id) === undefined ? null : configuration.without(change.id);
  }
}

function join(configuration: Configuration, request: JoinRequest, replace: boolean): Configuration | null {
  if (addressTaken(configuration, request)) {
    return null;
  }
  const existing = configuration.member(request.id);
  const { id, httpAddr, raftAddr } = request;
  if (existing === undefined) {
    return configuration.with(newLearner(request));
  }
  const sameInstance = request.instanceId === null ? !replace : existing.instanceId === request.instanceId;
  if (sameInstance || existing.instanceId === unknownInstance) {
    const instanceId = request.instanceId ?? existing.instanceId;
    return configuration.with({ ...existing, id, instanceId, httpAddr, raftAddr });
  }
  return replace ? configuration.with(newLearner(request)) : null;
}

function newLearner(request: JoinRequest): Member {
  return { ...request, instanceId: request.instanceId ?? unknownInstance, role: 'learner' };
}

function addressTaken(configuration: Configuration, request: JoinRequest): boolean {
  return configuration.members.some(
    (member) =>
      member.id !== request.id && (member.raftAddr === request.raftAddr || member.httpAddr === request.httpAddr),
  );
}

function promote(
  configuration: Configuration,
  learner: { readonly id: NodeId; readonly instanceId: InstanceId },
): Configuration | null {
  const member = configuration.member(learner.id);
  if (member?.instanceId !== learner.instanceId || member.role !== 'learner') {
    return null;
  }
  return configuration.with({ ...member, role: 'voter' });
}
