import { Scope } from '../../lifetime/scope.js';
import { onAbort } from '../../lifetime/signals.js';
import type { Cancel, Runtime } from '../../runtime.js';
import type { Attempt } from '../attempts/attempt.js';
import { bodyBytesOf, isWrite } from '../call.js';
import type { Call } from '../call.js';
import { rulesOf } from '../kinds.js';
import type { Ending, Failover, Pending } from './failover.js';

/** An attempt whose silence `Failover` notices, and which can be aborted apart from its call. */
export class TrackedAttempt {
  /** Ends the request, also when the call is aborted. */
  readonly signal: Scope;
  /** Call it when the response is complete. */
  readonly detach: Cancel;
  /** Its call has continued without it. */
  isStalled = false;
  /** Resolves once its race has taken its result. */
  ended: Promise<void> | undefined;
  private untrack: ((ending: Ending) => void) | null = null;

  constructor(
    public attempt: Attempt,
    private readonly failover: Failover,
    runtime: Runtime,
    private readonly onSuspected: Pending['onSuspected'],
  ) {
    const { signal } = attempt.call;
    this.signal = new Scope(runtime);
    this.detach = onAbort(signal, () => {
      this.signal.end(signal?.reason);
    });
  }

  /** Whether it was sent, and no response has begun. */
  get isSilent(): boolean {
    return this.untrack !== null;
  }

  /** @param attempt - With its token. The wait for that is not the silence of a node. @returns The signal of its request. */
  start(attempt: Attempt): Scope {
    const { call, endpoint, silentAttempts } = attempt;
    this.attempt = attempt;
    this.untrack = this.failover.track({
      endpoint,
      timing: timingOf(call),
      bodyBytes: bodyBytesOf(call),
      silentAttempts,
      needsSearch: () => !this.isStalled,
      onSuspected: this.onSuspected,
    });
    return this.signal;
  }

  /** The response has begun, or the attempt has failed. Only the first call has an effect. */
  settle(isServed: boolean): void {
    this.untrack?.(isServed ? 'served' : this.attempt.call.signal?.aborted === true ? 'aborted' : 'failed');
    this.untrack = null;
  }
}

/** Renewals have response times of their own, because a busy node serves them first. */
function timingOf(call: Call): Pending['timing'] {
  if (call.isResponseDue !== undefined) {
    return 'wait';
  }
  return isWrite(call) ? (rulesOf(call).isVital === true ? 'renewal' : 'write') : 'read';
}
