import type { CompareState, CompareStateResponse, ComparisonMessage, StateDiverged } from '../ports/member-messages.js';
import type { LogIndex, NodeId, RaftCore, Term } from '../../raft/index.js';
import type { Applier } from '../contract/applier.js';
import { judgeChecksums } from './checksum-verdict.js';
import type { ChecksumAnswer, ChecksumVerdict } from './checksum-verdict.js';
import type { CorruptStateError } from '../callers/consensus.errors.js';
import { divergedState } from './describe-divergence.js';
import { DivergenceAlarms } from './divergence-alarms.js';
import type { LoopEffects } from '../contract/loop-effects.js';
import type { MemberMessenger } from '../members/member-messenger.js';

export interface ComparisonParts {
  readonly core: RaftCore;
  readonly applier: Applier;
  readonly effects: LoopEffects;
  readonly messenger: MemberMessenger;
  /** Ticks from one comparison of a leader to the next; 0: it starts none. */
  readonly intervalTicks: number;
}

/** A comparison of this leader, from its question until the next one. */
interface Round {
  readonly number: number;
  readonly term: Term;
  readonly index: LogIndex;
  readonly answers: Map<NodeId, ChecksumAnswer>;
  /** Whether an answer arrived since the last judgement. */
  hasNews: boolean;
  /** Later answers do not count. */
  isOver: boolean;
  /** The members that were reported as different, as one text. */
  reported: string;
}

/**
 * Compares the states of the members at one index at regular intervals, and stops a node whose state differs from that of a
 * majority (ADR 6).
 *
 * {@link StateComparison.step} takes the messages of other members; {@link StateComparison.proceed} acts on them once the
 * loop has done what the input brought.
 */
export class StateComparison {
  readonly alarms: DivergenceAlarms;
  private nextTick: number;
  private roundCount = 0;
  private round: Round | null = null;
  /** The last question of a leader, and the checksum for it; null: not reached yet, or passed without a checksum. */
  private question: CompareState | null = null;
  private captured: string | null = null;
  private isAnswerDue = false;
  /** The state of this node differs from that of a majority: it stops at this tick. */
  private end: { readonly error: CorruptStateError; readonly tick: number } | null = null;

  constructor(private readonly parts: ComparisonParts) {
    this.nextTick = parts.core.state.now + parts.intervalTicks;
    this.alarms = new DivergenceAlarms(parts.core, parts.effects);
  }

  /** For how many of the next ticks {@link proceed} has nothing to do, unless another input arrives. */
  get idleTicks(): number {
    const { core, intervalTicks } = this.parts;
    if (this.end !== null || this.round?.hasNews === true) {
      return 0;
    }
    return intervalTicks === 0 ? Infinity : this.nextTick - core.state.now - 1;
  }

  /** Takes a message of another member. Questions and findings count from the leader of this term alone, answers from members. */
  step(message: ComparisonMessage): void {
    const { messenger } = this.parts;
    switch (message.type) {
      case 'compareState':
        if (messenger.isFromLeader(message)) {
          this.recordQuestion(message);
        }
        return;
      case 'compareStateResponse':
        if (messenger.isToLeader(message)) {
          this.recordAnswer(message);
        }
        return;
      case 'stateDiverged':
        if (messenger.isFromLeader(message)) {
          this.recordDivergence(message);
        }
    }
  }

  /**
   * Does what is due: answers, judges answers, starts a comparison.
   *
   * @throws CorruptStateError when the state of this node differs from that of a majority of the voters.
   */
  proceed(): void {
    if (this.end !== null) {
      this.stopWhenDue(this.end);
      return;
    }
    this.maybeAnswer();
    this.maybeJudge();
    this.maybeStart();
  }

  private recordQuestion(question: CompareState): void {
    const last = this.question;
    if (last !== null && last.term === question.term && last.round >= question.round) {
      // A duplicate, or one that a later question overtook.
      return;
    }
    this.question = question;
    this.captured = null;
    this.isAnswerDue = false;
    this.alarms.adopt(question.findings);
    this.parts.applier.captureAt(question.index, (checksum) => {
      this.captured = checksum;
      this.isAnswerDue = true;
    });
  }

  private recordAnswer({ from, fromInstance: instanceId, round: number, index, checksum }: CompareStateResponse): void {
    const { round } = this;
    if (round?.number === number && round.index === index) {
      take(round, from, { instanceId, checksum });
    }
  }

  /** The leader found that states differ: this node checks whether its own state is the different one. */
  private recordDivergence({ term, round, divergence }: StateDiverged): void {
    const { question, captured } = this;
    const { index, majorityChecksum } = divergence;
    this.alarms.raise(divergence);
    const isMeant = question?.term === term && question.round === round && question.index === index;
    if (isMeant && captured !== null && majorityChecksum !== null && captured !== majorityChecksum) {
      const error = divergedState({ index, ownChecksum: captured, majorityChecksum });
      this.end = { error, tick: this.parts.core.state.now };
    }
  }

  private stopWhenDue({ error, tick }: { readonly error: CorruptStateError; readonly tick: number }): void {
    if (this.parts.core.state.now >= tick) {
      throw error;
    }
  }

  /** Answers the leader that asked, unless another node leads now, which would ignore the answer. */
  private maybeAnswer(): void {
    const { question, isAnswerDue, captured: checksum } = this;
    if (question === null || !isAnswerDue) {
      return;
    }
    this.isAnswerDue = false;
    const { messenger } = this.parts;
    if (messenger.isFromLeader(question)) {
      const { from: to, round, index } = question;
      messenger.send({ type: 'compareStateResponse', to, round, index, checksum });
    }
  }

  private maybeStart(): void {
    const { core, intervalTicks } = this.parts;
    const { state } = core;
    if (intervalTicks === 0 || state.now < this.nextTick) {
      return;
    }
    this.nextTick = state.now + intervalTicks;
    this.endRound();
    if (state.isLeader && this.end === null) {
      this.startRound();
    }
  }

  /** At the commit index: no member has applied more, so each can still take its checksum there. */
  private startRound(): void {
    const { core, applier, messenger } = this.parts;
    const { nodeId, instanceId } = core.state.config;
    const { currentTerm: term, commitIndex: index } = core.state;
    this.roundCount += 1;
    const number = this.roundCount;
    const round = { number, term, index, answers: new Map(), hasNews: false, isOver: false, reported: '' };
    this.round = round;
    const { findings } = this.alarms;
    for (const to of core.state.otherMembers) {
      messenger.send({ type: 'compareState', to, round: number, index, findings });
    }
    applier.captureAt(index, (checksum) => {
      take(round, nodeId, { instanceId, checksum });
    });
  }

  /** Judges the comparison by the answers so far: the others come too late. */
  private endRound(): void {
    const { round } = this;
    if (round !== null) {
      round.isOver = true;
      round.hasNews = true;
      this.maybeJudge();
      this.round = null;
    }
  }

  private maybeJudge(): void {
    const { round } = this;
    if (round?.hasNews !== true) {
      return;
    }
    round.hasNews = false;
    const { isLeader, currentTerm, configuration } = this.parts.core.state;
    if (!isLeader || currentTerm !== round.term) {
      this.round = null;
      return;
    }
    const verdict = judgeChecksums(configuration, round.answers);
    if (verdict.isUnanimous) {
      this.alarms.comparedIndex = Math.max(this.alarms.comparedIndex, round.index);
    }
    const isComplete = round.isOver || configuration.members.every(({ id }) => round.answers.has(id));
    // Later answers may complete a majority.
    if (verdict.majorityChecksum !== null || isComplete) {
      this.maybeReport(round, verdict);
    }
    this.alarms.settle(round.answers, verdict.majorityChecksum);
  }

  /** Raises the alarm and notifies the members, once for each finding. */
  private maybeReport(round: Round, { odd, majorityChecksum }: ChecksumVerdict): void {
    const { core, messenger } = this.parts;
    const reported = odd.map(({ id }) => id).join(' ');
    if (odd.length === 0 || reported === round.reported) {
      return;
    }
    round.reported = reported;
    const { index } = round;
    const divergence = this.alarms.raise({ index, majorityChecksum, members: odd, ageMs: 0 });
    for (const to of core.state.otherMembers) {
      messenger.send({ type: 'stateDiverged', to, round: round.number, divergence });
    }
    const own = odd.find(({ id }) => id === core.state.config.nodeId);
    if (own !== undefined && majorityChecksum !== null) {
      const error = divergedState({ index, ownChecksum: own.checksum, majorityChecksum });
      // Within a heartbeat interval the messages to the others have been sent.
      this.end = { error, tick: core.state.now + core.state.config.heartbeatIntervalTicks };
    }
  }
}

function take(round: Round, id: NodeId, answer: ChecksumAnswer): void {
  round.answers.set(id, answer);
  round.hasNews = true;
}
