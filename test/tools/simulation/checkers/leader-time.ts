import type { Entry, NodeId, Term } from '../../../../src/raft/index.js';
import type { RaftState } from '../../../../src/raft/state/raft-state.js';
import type { Step } from './step.js';
import { holds } from './violation.js';

/** One term of one leader, in ticks of its monotonic clock. */
interface Reign {
  readonly term: Term;
  /** How long it has led, without what does not count. */
  ledTicks: number;
  lastTick: number;
  /** Those whose quorum counted when the present step began. */
  voterIds: readonly NodeId[];
}

/**
 * The time in which some leader led and heard a quorum, by the clocks of the leaders: leases live in this time.
 *
 * The time after the last entry of a leader is lost with it. A pause does not count, and neither does time without a word of a quorum
 * for an election timeout.
 */
export class LeaderTime {
  private readonly reigns = new WeakMap<RaftState, Reign>();
  /** When an entry was appended, counted from the begin of its term. */
  private readonly appended = new Map<string, number>();
  private totalTicks = 0;
  private last = { term: 0, ticks: 0 };

  /** @param tickMs - A tick in milliseconds of the log. */
  constructor(private readonly tickMs: number) {}

  /** Looks at each step of each node, before what it commits is noted. */
  check(step: Step): void {
    const { state, appended, mirror } = step;
    if (!state.isLeader) {
      return;
    }
    const reign = this.reignOf(state);
    const isHeard = hearsQuorum(state, reign.voterIds);
    reign.voterIds = mirror.configuration.voterIds;
    const passed = state.now - reign.lastTick;
    reign.lastTick = state.now;
    reign.ledTicks += passed <= state.config.electionTimeoutTicks && isHeard ? passed : 0;
    for (const { term, index } of appended) {
      if (term === reign.term) {
        this.appended.set(`${term} ${index}`, reign.ledTicks);
      }
    }
  }

  /** @returns The time of the leaders up to a committed entry, in milliseconds. Gets each of them once, in order. */
  advance({ index, term }: Entry): number {
    const ticks = this.appended.get(`${term} ${index}`);
    holds(ticks !== undefined || index === 1, 'I34', () => `nobody appended ${index} of term ${term}`);
    const since = term === this.last.term ? this.last.ticks : 0;
    this.totalTicks += (ticks ?? 0) - since;
    this.last = { term, ticks: ticks ?? 0 };
    return this.totalTicks * this.tickMs;
  }

  private reignOf(state: RaftState): Reign {
    const known = this.reigns.get(state);
    if (known?.term === state.currentTerm) {
      return known;
    }
    const reign = { term: state.currentTerm, ledTicks: 0, lastTick: state.now, voterIds: [] };
    this.reigns.set(state, reign);
    return reign;
  }
}

/** Whether a quorum was heard within an election timeout. */
function hearsQuorum(state: RaftState, voterIds: readonly NodeId[]): boolean {
  const { electionTimeoutTicks, nodeId } = state.config;
  const heard = voterIds
    .map((id) => (id === nodeId ? state.now : (state.progress.get(id)?.lastHeardTick ?? -Infinity)))
    .sort((left, right) => right - left);
  return state.now - (heard[Math.floor(heard.length / 2)] ?? state.now) < electionTimeoutTicks;
}
