import type { TimeoutNow } from '../state/messages.js';
import type { RaftState } from '../state/raft-state.js';
import { progressOf, replicateTo } from '../replication/replicate.js';
import { memberHasCapacity } from '../replication/storage-capacity.js';
import type { NodeId } from '../state/types.js';
import { startElection } from './campaign.js';
import { stepDown } from './transitions.js';

/** Election timeouts between two transfers for lack of free storage. */
const fullStorageTimeouts = 5;

/** On equal disks, a write can take up to this many times as long as on another node, behind the previous write and a snapshot. */
const equalDiskRatioMax = 5;

/** The same behind a scrub, which syncs about ten times for each table. */
const scrubRatioMax = 30;

/**
 * Transfers leadership to `target`, or where it is null to the voter that stores most, one with free storage first (Ongaro
 * 2014 §3.10).
 *
 * The leader refuses proposals meanwhile. It gives up after an election timeout.
 *
 * @returns The target, null where nobody can lead.
 */
export function transferLeadership(state: RaftState, target: NodeId | null): NodeId | null {
  const chosen = target ?? mostAdvancedVoter(state);
  const isCandidate = chosen !== null && chosen !== state.config.nodeId && state.configuration.isVoter(chosen);
  if (!state.isLeader || !isCandidate) {
    return null;
  }
  state.leadershipTransfer = { target: chosen, sinceTick: state.now, isTimeoutNowSent: false };
  replicateTo(state, chosen);
  continueTransfer(state);
  return chosen;
}

/** Tells the target to campaign once it stores the whole log. */
export function continueTransfer(state: RaftState): void {
  const { leadershipTransfer: transfer } = state;
  if (transfer === null || transfer.isTimeoutNowSent) {
    return;
  }
  if (progressOf(state, transfer.target).matchIndex === state.log.lastIndex) {
    transfer.isTimeoutNowSent = true;
    state.send({ type: 'timeoutNow', to: transfer.target });
  }
}

/** Gives up a transfer that took too long, or whose target is no longer a voter: this node continues to lead. */
export function expireTransfer(state: RaftState): void {
  const { leadershipTransfer: transfer } = state;
  if (transfer === null) {
    return;
  }
  const isOverdue = !state.isRecent(transfer.sinceTick);
  if (isOverdue || !state.configuration.isVoter(transfer.target)) {
    state.leadershipTransfer = null;
  }
}

/** The leader asks this node to lead: it campaigns at once, without a pre-vote. */
export function handleTimeoutNow(state: RaftState, message: TimeoutNow): void {
  const isFromLeader = state.leaderId === message.from && message.term === state.currentTerm;
  if (state.isVoter && isFromLeader && !state.isStorageStalled && state.receiving?.isInstalling !== true) {
    startElection(state, true);
  }
}

/**
 * A leader whose storage stalls or is full transfers leadership to a voter whose storage works.
 *
 * It continues to lead where there is none: reads and heartbeats need no disk. Whether the storage of the others works while its own
 * stalls shows in what they store: a quorum of them has committed entries that this node has not made durable (Ongaro 2014 §10.2.1).
 * If they were much faster and the transfer fails, the leader steps down, and the others elect one.
 */
export function transferFromBadStorage(state: RaftState): void {
  if (state.isStorageStalled && state.commitIndex > state.log.writes.durableIndex) {
    transferFromStalledStorage(state);
  } else if (state.isStorageFull && isRetryDue(state) && othersHaveCapacity(state)) {
    const successor = mostAdvancedVoter(state);
    if (successor !== null && memberHasCapacity(state, successor)) {
      startStorageTransfer(state);
    }
  }
}

function transferFromStalledStorage(state: RaftState): void {
  const { electionTimeoutTicks } = state.config;
  const ratioMax = state.isScrubbing ? scrubRatioMax : equalDiskRatioMax;
  const toleratedTicks = Math.max(electionTimeoutTicks, ratioMax * state.commitLatencyTicks);
  if (state.storageDelayTicks >= toleratedTicks + electionTimeoutTicks) {
    stepDown(state, 'storageStalled');
  } else if (state.storageDelayTicks >= toleratedTicks && state.leadershipTransfer === null) {
    startStorageTransfer(state);
  }
}

function startStorageTransfer(state: RaftState): void {
  state.storageTransferTick = state.now;
  transferLeadership(state, null);
}

function isRetryDue({ storageTransferTick, leadershipTransfer, now, config }: RaftState): boolean {
  const isEarly =
    storageTransferTick !== null && now - storageTransferTick < fullStorageTimeouts * config.electionTimeoutTicks;
  return leadershipTransfer === null && !isEarly;
}

/** Whether enough voters for a quorum have free storage: this node is none of them. */
function othersHaveCapacity(state: RaftState): boolean {
  const { voterIds, quorumSize } = state.configuration;
  return voterIds.filter((id) => memberHasCapacity(state, id)).length >= quorumSize;
}

/** Of the healthy other voters one with free storage, then the one that stores most; null where there is none. */
function mostAdvancedVoter(state: RaftState): NodeId | null {
  const reachable = state.configuration.voterIds.filter((id) => id !== state.config.nodeId && state.isHealthy(id));
  const rank = (id: NodeId): [number, number] => [
    Number(memberHasCapacity(state, id)),
    progressOf(state, id).matchIndex,
  ];
  const bestFirst = reachable.sort((left, right) => {
    const [ours, theirs] = [rank(left), rank(right)];
    return theirs[0] - ours[0] || theirs[1] - ours[1];
  });
  return bestFirst[0] ?? null;
}
