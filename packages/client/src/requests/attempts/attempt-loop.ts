import type { RaftdbError } from '../../errors.js';
import type { Scope } from '../../lifetime/scope.js';
import { routeOf } from '../call.js';
import type { AttemptReport, Call } from '../call.js';
import type { Deadline } from '../deadline.js';
import { rulesOf } from '../kinds.js';
import { abortOutcomeOf, outcomeOf, unlessUncertain } from '../outcome.js';
import type { Parser, Result, Success } from './attempt.js';
import { Retries } from './retries.js';
import type { RetryContext } from './retries.js';
import type { Sender } from './sender.js';

/** What all calls of a client share. */
export interface LoopContext extends RetryContext {
  /** Ends when the client is closed. */
  readonly scope: Scope;
  readonly sender: Sender;
  readonly onResult: (result: Result) => void;
  readonly onAttempt: ((report: AttemptReport) => void) | undefined;
}

/** Sends one call until it has a result or its deadline has passed. */
export class AttemptLoop {
  private readonly retries: Retries;

  constructor(
    private readonly call: Call,
    private readonly parser: Parser,
    private readonly deadline: Deadline,
    private readonly context: LoopContext,
  ) {
    this.retries = new Retries(call, deadline, context);
  }

  /** @throws RaftdbError, the reason of the call's signal, or what `onAttempt` throws. */
  async run(): Promise<Success> {
    const { call, deadline, retries, context } = this;
    this.throwIfEnded();
    // Even the shortest timeout allows one attempt, unless the call has spent it waiting.
    let hasTime = (call.startedMs ?? call.after) === undefined || deadline.allows(0);
    while (hasTime) {
      const result = await context.sender.send(retries.next(this.parser));
      context.onResult(result);
      if (!('error' in result)) {
        this.report(result);
        return result;
      }
      call.onFailure?.(result.error);
      this.report(result);
      const pauseMs = retries.after(result);
      hasTime = pauseMs !== null && deadline.allows(pauseMs);
      if (hasTime && pauseMs !== null && pauseMs > 0) {
        // What ends the pause early is thrown below, with the verdicts.
        await context.scope.sleep(pauseMs, call.signal).catch(() => undefined);
      }
      this.throwIfEnded();
      // The process may have been frozen during the pause, and a late retry could outlast its idempotency record.
      hasTime &&= deadline.allows(0);
    }
    throw outcomeOf(call, retries.verdicts);
  }

  private report(result: Result): void {
    const { onAttempt, runtime } = this.context;
    const { call, endpoint, number, sentMs, preparatoryCodes } = result.attempt;
    // An attempt that the program ended itself says nothing about the node.
    if (onAttempt === undefined || rulesOf(call).isUnreported === true || call.signal?.aborted === true) {
      return;
    }
    const code = 'error' in result ? result.error.code : null;
    if (code !== null && preparatoryCodes.includes(code)) {
      return;
    }
    const request = { method: call.method, route: routeOf(call.path), endpoint: endpoint.origin, attempt: number };
    onAttempt({ ...request, status: result.response?.status ?? null, code, ms: runtime.nowMs() - sentMs });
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
