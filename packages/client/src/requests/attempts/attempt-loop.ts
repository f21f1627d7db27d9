import type { RaftdbError } from '../../errors.js';
import type { Scope } from '../../lifetime/scope.js';
import { routeOf } from '../call.js';
import type { AttemptReport, Call } from '../call.js';
import type { Deadline } from '../deadline.js';
import { rulesOf } from '../kinds.js';
import { abortOutcomeOf, outcomeOf, unlessUncertain } from '../outcome.js';
import type { Failed, Parser, Result, Success } from './attempt.js';
import type { Outage } from './outage.js';
import { Race } from './race.js';
import type { RaceContext } from './race.js';
import { Retries } from './retries.js';
import type { RetryContext } from './retries.js';

/** What all calls of a client share. */
export interface LoopContext extends RetryContext, RaceContext {
  /** Ends when the client is closed. */
  readonly scope: Scope;
  readonly outage: Outage;
  readonly onResult: (call: Call, result: Result) => void;
  readonly onAttempt: ((report: AttemptReport) => void) | undefined;
}

/** Sends one call until it has a result or its deadline has passed. */
export class AttemptLoop {
  private readonly retries: Retries;
  private readonly race: Race;

  constructor(
    private readonly call: Call,
    private readonly parser: Parser,
    private readonly deadline: Deadline,
    private readonly context: LoopContext,
  ) {
    this.retries = new Retries(call, deadline, context);
    this.race = new Race(context, this.retries.recordLate.bind(this.retries));
  }

  /** @throws RaftdbError, the reason of the call's signal, or what `onAttempt` throws. */
  async run(): Promise<Success> {
    const { call, deadline, retries, race } = this;
    // Even the shortest timeout allows one attempt, unless the call has spent it waiting.
    let hasTime = (call.startedMs ?? call.after) === undefined || deadline.allows(0);
    try {
      for (;;) {
        this.throwIfEnded();
        const result = await (hasTime && !race.isDecided ? race.send(retries.next(this.parser)) : race.lastResult());
        if (result === null) {
          break;
        }
        this.note(result);
        if (!('error' in result)) {
          return result;
        }
        const pauseMs = retries.after(result);
        if (pauseMs === null) {
          break;
        }
        // The process may be frozen during the pause, and a late retry could outlast its idempotency record.
        hasTime = (await this.pause(pauseMs, result)) && deadline.allows(0);
      }
    } finally {
      race.end();
    }
    this.throwIfEnded();
    throw outcomeOf(call, retries.verdicts);
  }

  /** It ends early with the call, or when the race is decided. @returns False if the call has no time for it. */
  private async pause(ms: number, failed: Failed): Promise<boolean> {
    const { call, deadline, race } = this;
    const { scope, outage } = this.context;
    const { verdicts } = this.retries;
    // A stalled attempt or one that has got the log time shows that a node responds.
    const takesTurns = failed === verdicts.at(-1) && failed.isStalled !== true && outage.recordFailure(verdicts);
    // Under overload, an attempt with too little time would turn a refusal into an unknown outcome.
    const isInTime = failed.error.code === 'OVERLOADED' ? deadline.allowsWhole(ms) : deadline.allows(ms);
    if (!isInTime || race.isDecided) {
      return false;
    }
    const waiting = scope.child(call.signal);
    const end = (): void => {
      waiting.end();
    };
    race.onDecided(end);
    if (ms > 0) {
      await waiting.pause(ms);
    }
    let hasTime = true;
    if (takesTurns) {
      waiting.setTimer(() => {
        hasTime = false;
        end();
      }, deadline.leftMs);
      await outage.waitForTurn(waiting, verdicts.length);
    }
    end();
    return hasTime;
  }

  private note(result: Result): void {
    this.context.onResult(this.call, result);
    this.call.onResponse?.(result.response, 'error' in result ? result.error : null, result.attempt.sentMs);
    if ('error' in result) {
      this.call.onFailure?.(result.error);
    }
    if (!('error' in result && this.retries.isPreparatory(result))) {
      this.report(result);
    }
  }

  private report(result: Result): void {
    const { onAttempt, runtime } = this.context;
    const { call, endpoint, number, sentMs } = result.attempt;
    // An attempt that the program ended itself says nothing about the node.
    if (onAttempt === undefined || rulesOf(call).isUnreported === true || call.signal?.aborted === true) {
      return;
    }
    const [status, code] = [result.response?.status ?? null, 'error' in result ? result.error.code : null];
    const request = { method: call.method, route: routeOf(call.path), endpoint: endpoint.origin, attempt: number };
    onAttempt({ ...request, status, code, ms: runtime.nowMs() - sentMs });
  }

  private throwIfEnded(): void {
    const { signal } = this.call;
    const { scope } = this.context;
    const { verdicts } = this.retries;
    if (signal?.aborted === true) {
      throw abortOutcomeOf(signal.reason, verdicts);
    }
    if (scope.isEnded) {
      throw unlessUncertain(scope.reason as RaftdbError, verdicts);
    }
  }
}
