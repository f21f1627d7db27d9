import { checkQuorum } from '../election/check-quorum.js';
import { continueTransfer, expireTransfer, transferFromBadStorage } from '../election/leadership-transfer.js';
import { recordCatchUp, promoteLearners } from '../membership/promotion.js';
import type {
  AppendEntriesResponse,
  HeartbeatResponse,
  InstallSnapshotResponse,
  Message,
  WatchCommits,
} from '../state/messages.js';
import type { RaftState } from '../state/raft-state.js';
import { answerLeaderReads } from '../replication/serve-reads.js';
import {
  confirmedRound,
  handleAppendEntriesResponse,
  handleHeartbeatResponse,
} from '../replication/append-response.js';
import { broadcastHeartbeat, progressOf, sendNarrowRound } from '../replication/replicate.js';
import { handleInstallSnapshotResponse, resendOverdueChunks } from '../replication/send-snapshot.js';
import { stepDown } from '../election/transitions.js';

/** Time passed on the leader: sends heartbeats and what is overdue, and checks whether this node still may lead. */
export function tickLeader(state: RaftState): void {
  if (!leadsOn(state)) {
    return;
  }
  resendOverdueChunks(state);
  promoteLearners(state);
  const isReadDelayed = state.isRoundNarrow && !state.leaderReads.isEmpty;
  if (isReadDelayed || state.now - state.heartbeatTick >= state.config.heartbeatIntervalTicks) {
    broadcastHeartbeat(state);
  }
}

/** Steps down without contact with a quorum, or where the others store entries and this node does not. @returns Whether it still leads. */
function leadsOn(state: RaftState): boolean {
  checkQuorum(state);
  if (state.isLeader) {
    expireTransfer(state);
    transferFromBadStorage(state);
  }
  return state.isLeader;
}

/** Answers of followers in the own term; they count only from members on the data directory that was admitted. */
export function stepLeader(state: RaftState, message: Message): void {
  if (!isAnswer(message) || !isFromMember(state, message)) {
    return;
  }
  const progress = progressOf(state, message.from);
  progress.isActiveSinceCheck = true;
  progress.lastHeardTick = state.now;
  switch (message.type) {
    case 'appendEntriesResponse':
      handleAppendEntriesResponse(state, message);
      break;
    case 'heartbeatResponse':
      handleHeartbeatResponse(state, message);
      break;
    case 'installSnapshotResponse':
      handleInstallSnapshotResponse(state, message);
      break;
    case 'watchCommits':
      progress.watchedUntilTick = state.now + state.config.electionTimeoutTicks;
  }
  recordCatchUp(state, progress);
  continueTransfer(state);
}

/**
 * Starts a round of heartbeats where reads wait for one and none is in progress (§6.4).
 *
 * A leader that is the only voter is its own quorum: no answer would come that confirms the round.
 */
export function startReadRound(state: RaftState): void {
  if (state.leaderReads.isEmpty) {
    return;
  }
  if (state.leaderReads.wantsRound({ last: state.round, confirmed: confirmedRound(state) })) {
    sendNarrowRound(state);
  }
  answerLeaderReads(state, confirmedRound(state));
}

/** A leader that is no longer a voter steps down once that configuration is committed (Ongaro 2014 §4.2.2). */
export function stepDownIfRemoved(state: RaftState): void {
  if (!state.isVoter && state.log.configurationIndex <= state.commitIndex) {
    stepDown(state, 'removed');
  }
}

type Answer = AppendEntriesResponse | HeartbeatResponse | InstallSnapshotResponse | WatchCommits;

function isAnswer(message: Message): message is Answer {
  return (
    message.type === 'appendEntriesResponse' ||
    message.type === 'heartbeatResponse' ||
    message.type === 'installSnapshotResponse' ||
    message.type === 'watchCommits'
  );
}

function isFromMember(state: RaftState, message: Message): boolean {
  return state.configuration.knows(message.from, message.fromInstance) && state.progress.has(message.from);
}
