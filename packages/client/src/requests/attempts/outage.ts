import type { Scope } from '../../lifetime/scope.js';
import type { Cancel, Runtime } from '../../runtime.js';
import { isFromNode, isUnavailable } from '../verdict.js';
import type { Verdict } from '../verdict.js';

/** Turns are this part of the outage's age apart. That is less than the pauses of one call, so a lone call never waits for its turn. */
const intervalPart = 1 / 4;
const intervalMsMax = 500;

/** An outage also ends after this long without a failure, because a retry that has got through may be a lock wait, which stays silent. */
const quietMs = 1000;

interface Waiter {
  readonly attempts: number;
  readonly resume: () => void;
}

/**
 * The backoff that all calls share once one of them has failed at every endpoint. Their retries take turns until a node serves any call.
 *
 * An unavailable node closes the connection after its refusal. If each call retried by itself, the TLS handshakes would take the
 * processor from the program.
 */
export class Outage {
  private readonly waiters = new Set<Waiter>();
  private sinceMs = 0;
  private untilMs = -Infinity;
  private turnMs = -Infinity;
  /** Set if all endpoints have refused with one code. A call that gets it too need not try the others. */
  private commonCode: string | undefined;
  private cancelTimer: Cancel | undefined;

  constructor(
    private readonly runtime: Runtime,
    private readonly endpointCount: number,
  ) {}

  /** Takes the verdicts of a call that will be retried. @returns Whether it must wait for its turn. */
  recordFailure(verdicts: readonly Verdict[]): boolean {
    const round = verdicts.slice(-this.endpointCount);
    if (!round.every(isUnavailable)) {
      return false;
    }
    const nowMs = this.runtime.nowMs();
    const isOver = nowMs >= this.untilMs;
    const codes = new Set(round.map(({ error }) => (isFromNode(error) ? error.code : undefined)));
    const [code] = codes.size === 1 ? codes : [];
    if (round.length < this.endpointCount) {
      const isKnown = !isOver && code !== undefined && code === this.commonCode;
      this.untilMs = isKnown ? nowMs + quietMs : this.untilMs;
      return isKnown;
    }
    this.sinceMs = isOver ? nowMs : this.sinceMs;
    this.untilMs = nowMs + quietMs;
    this.commonCode = code;
    return true;
  }

  /** Lets all calls continue. */
  end(): void {
    this.untilMs = -Infinity;
    for (const { resume } of this.waiters) {
      resume();
    }
  }

  /** Resolves at the call's turn, or at the end of the outage or of `waiting`. The call with the fewest attempts goes first. */
  async waitForTurn(waiting: Scope, attempts: number): Promise<void> {
    const turn = waiting.wait<null>((resolve) => {
      const waiter = { attempts, resume: resolve.bind(null, null) };
      this.waiters.add(waiter);
      return () => {
        this.waiters.delete(waiter);
        if (this.waiters.size === 0) {
          this.cancelTimer?.();
        }
      };
    });
    this.advance();
    await turn.catch(() => undefined);
  }

  private get nextTurnMs(): number {
    return this.turnMs + Math.min(intervalMsMax, (this.turnMs - this.sinceMs) * intervalPart);
  }

  private advance(): void {
    const nowMs = this.runtime.nowMs();
    this.cancelTimer?.();
    if (nowMs >= this.untilMs) {
      this.end();
    } else if (nowMs >= this.nextTurnMs && this.waiters.size > 0) {
      this.turnMs = nowMs;
      [...this.waiters].reduce((first, other) => (other.attempts < first.attempts ? other : first)).resume();
    }
    if (this.waiters.size > 0) {
      this.cancelTimer = this.runtime.setTimer(this.advance.bind(this), this.nextTurnMs - nowMs);
    }
  }
}
