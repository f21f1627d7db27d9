import type { MemberProgress, ProgressRequest, ProgressResponse } from '../ports/member-messages.js';
import type { NodeId, RaftCore } from '../../raft/index.js';
import type { MemberMessenger } from './member-messenger.js';

interface Waiting {
  readonly resolve: (members: readonly MemberProgress[] | null) => void;
  readonly deadlineMs: number;
}

/**
 * The callers of this node that wait for the leader's {@link MemberProgress}.
 *
 * Callers that wait at the same time share one question. Each is resolved once: with null where the leader has not answered
 * before the deadline.
 */
export class PendingProgress {
  private queued: Waiting[] = [];
  private readonly asked = new Map<number, Waiting[]>();
  private lastRequest = 0;

  constructor(
    private readonly core: Pick<RaftCore, 'state'>,
    private readonly messenger: Pick<MemberMessenger, 'send'>,
  ) {}

  get isEmpty(): boolean {
    return this.queued.length === 0 && this.asked.size === 0;
  }

  /** Adds a caller; {@link ask} sends the question. */
  add(resolve: Waiting['resolve'], deadlineMs: number): void {
    this.queued.push({ resolve, deadlineMs });
  }

  /** Asks the leader for the callers that wait; answers them at once where this node leads. */
  ask(): void {
    const { isLeader, leaderId } = this.core.state;
    if (this.queued.length === 0 || leaderId === null) {
      return;
    }
    this.lastRequest += 1;
    const request = this.lastRequest;
    this.asked.set(request, this.queued);
    this.queued = [];
    if (isLeader) {
      this.settle(request, memberProgress(this.core));
    } else {
      this.messenger.send({ type: 'progressRequest', to: leaderId, request });
    }
  }

  /** Another member asks for its callers, or answers a question of this node. */
  step(message: ProgressRequest | ProgressResponse): void {
    if (message.type === 'progressResponse') {
      this.settle(message.request, message.members);
      return;
    }
    const { from: to, request } = message;
    const members = this.core.state.isLeader ? memberProgress(this.core) : null;
    this.messenger.send({ type: 'progressResponse', to, request, members });
  }

  /** Ends the waiting of callers whose deadline has passed. */
  expire(nowMs: number): void {
    this.queued = giveUp(this.queued, nowMs);
    for (const [request, callers] of this.asked) {
      const left = giveUp(callers, nowMs);
      if (left.length === 0) {
        this.asked.delete(request);
      } else {
        this.asked.set(request, left);
      }
    }
  }

  /** The node stops: ends the waiting of all callers. */
  close(): void {
    this.expire(Infinity);
  }

  private settle(request: number, members: readonly MemberProgress[] | null): void {
    for (const waiting of this.asked.get(request) ?? []) {
      waiting.resolve(members);
    }
    this.asked.delete(request);
  }
}

/** @returns The callers whose deadline has not passed. */
function giveUp(callers: readonly Waiting[], nowMs: number): Waiting[] {
  return callers.filter(({ resolve, deadlineMs }) => {
    if (deadlineMs > nowMs) {
      return true;
    }
    resolve(null);
    return false;
  });
}

/** What this leader knows of each member, itself included. */
function memberProgress({ state }: Pick<RaftCore, 'state'>): MemberProgress[] {
  return state.configuration.members.map(({ id }) => ({ id, ...positionOf(state, id), healthy: state.isHealthy(id) }));
}

function positionOf(state: RaftCore['state'], id: NodeId): Pick<MemberProgress, 'matchIndex' | 'lastContactMs'> {
  if (id === state.config.nodeId) {
    return { matchIndex: state.log.writes.durableIndex, lastContactMs: 0 };
  }
  const { matchIndex = 0, lastHeardTick = null } = state.progress.get(id) ?? {};
  const lastContactMs = lastHeardTick === null ? null : (state.now - lastHeardTick) * state.config.tickMs;
  return { matchIndex, lastContactMs };
}
