import type { ScrubRequest, ScrubResponse, ScrubStep, ScrubVerdict } from '../ports/member-messages.js';
import { durableIndexOf } from '../../raft/index.js';
import type { LogIndex, NodeId, RaftCore } from '../../raft/index.js';
import type { MemberMessenger } from './member-messenger.js';

/** A member that has no verdict for this many election timeouts counts as refused: there is no leader, or a voter does not catch up. */
const patienceTimeouts = 10;

/** A step counts for this many heartbeat intervals. */
const stepHeartbeats = 10;

/** An election takes two writes in sequence, each possibly behind another. Where they outlast its timeout, it is repeated for long. */
const writesPerElection = 4;

/** This node's wait for a turn. */
interface OwnWait {
  readonly sinceTick: number;
  verdict: ScrubVerdict;
  verdictTick: number;
  hasTransferred: boolean;
}

/**
 * Lets one member at a time scrub its storage, while the other voters commit without it (ADR 41).
 *
 * The leader grants the turns and stores nothing. A member repeats its step at each heartbeat interval, so the leader forgets
 * one that has crashed, and a new leader learns of the holder. The safety of the data does not depend on any of this.
 */
export class ScrubTurns {
  private own: OwnWait | null = null;
  private holder: { readonly id: NodeId; readonly tick: number } | null = null;
  /** When another member last asked this leader for a turn, and what the voters must store before the next one. */
  private askedTick: number | null = null;
  private barrier: { readonly index: LogIndex; readonly tick: number } | null = null;

  constructor(
    private readonly core: Pick<RaftCore, 'state' | 'transferLeadership' | 'recordScrubbing'>,
    private readonly messenger: MemberMessenger,
  ) {}

  /** Where this node stands since it began to wait. */
  get verdict(): ScrubVerdict {
    const { own } = this;
    return own === null || (own.verdict === 'queued' && this.isPast(own.verdictTick, patienceTimeouts))
      ? 'refused'
      : own.verdict;
  }

  /** Takes a step of this node. A leader transfers its leadership, and gets its turn from the next one, unless that is too slow. */
  take(step: ScrubStep): void {
    const { isLeader, leaderId, now, config, commitLatencyTicks } = this.core.state;
    const own = this.own ?? { sinceTick: now, verdict: 'queued', verdictTick: now, hasTransferred: false };
    this.own = step === 'wait' ? own : null;
    this.core.recordScrubbing(step === 'hold');
    if (!isLeader) {
      if (leaderId !== null) {
        this.messenger.send({ type: 'scrubRequest', to: leaderId, step });
      }
      return;
    }
    const verdict = this.decide(config.nodeId, step);
    const isElectionQuick = writesPerElection * commitLatencyTicks < config.electionTimeoutTicks;
    if (verdict === 'granted' && isElectionQuick && !own.hasTransferred) {
      own.hasTransferred = true;
      this.core.transferLeadership(null);
    } else {
      this.hear(verdict);
    }
  }

  step(message: ScrubRequest | ScrubResponse): void {
    if (message.type === 'scrubResponse') {
      this.hear(this.messenger.isFromLeader(message) ? message.verdict : null);
    } else if (this.messenger.isToLeader(message)) {
      const { from, step } = message;
      const verdict = this.decide(from, step);
      this.askedTick = step === 'wait' ? this.core.state.now : this.askedTick;
      if (verdict !== null) {
        this.messenger.send({ type: 'scrubResponse', to: from, verdict });
      }
    }
  }

  private hear(verdict: ScrubVerdict | null): void {
    if (verdict !== null && this.own?.verdict === 'queued') {
      this.own.verdict = verdict;
      this.own.verdictTick = this.core.state.now;
    }
  }

  /** @returns Null if the member gets no verdict yet, or needs none. */
  private decide(id: NodeId, step: ScrubStep): ScrubVerdict | null {
    const { state } = this.core;
    if (step !== 'wait') {
      const other = this.holder?.id === id ? null : this.holder;
      this.holder = step === 'hold' ? { id, tick: state.now } : other;
      this.barrier = null;
      return null;
    }
    const { voterIds, quorumSize } = state.configuration;
    const others = voterIds.filter((voter) => voter !== id);
    if (others.length >= quorumSize && this.isTaken(id)) {
      return 'queued';
    }
    const healthy = others.filter((voter) => state.isHealthy(voter));
    if (healthy.length < quorumSize) {
      return 'refused';
    }
    if (this.barrier === null || this.isPast(this.barrier.tick, patienceTimeouts / 2)) {
      this.barrier = { index: state.commitIndex, tick: state.now };
    }
    const { index } = this.barrier;
    const current = healthy.filter((voter) => durableIndexOf(state, voter) >= index);
    if (current.length < quorumSize || state.leadershipTransfer !== null) {
      return null;
    }
    this.holder = { id, tick: state.now };
    return 'granted';
  }

  /** A new leader has not heard of the holder yet. The leader goes last, so that its successor need not transfer again. */
  private isTaken(id: NodeId): boolean {
    const { state } = this.core;
    const ticks = [
      state.leaderClock.tick,
      this.holder?.id === id ? null : this.holder?.tick,
      ...(id === state.config.nodeId ? [this.askedTick, this.own?.sinceTick] : []),
    ];
    return ticks.some((tick) => state.now - (tick ?? -Infinity) < stepHeartbeats * state.config.heartbeatIntervalTicks);
  }

  private isPast(tick: number, timeouts: number): boolean {
    const { now, config } = this.core.state;
    return now - tick >= timeouts * config.electionTimeoutTicks;
  }
}
