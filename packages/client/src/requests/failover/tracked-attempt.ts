import { Scope } from '../../lifetime/scope.js';
import { onAbort } from '../../lifetime/signals.js';
import type { Cancel, Runtime } from '../../runtime.js';
import { isWrite } from '../call.js';
import type { Call } from '../call.js';
import type { Deadline } from '../deadline.js';
import { rulesOf } from '../kinds.js';
import type { Ending, Failover, Pending } from './failover.js';
import type { Finding } from './node-search.js';

interface Attempt extends Pick<Pending, 'endpoint' | 'silentAttempts'> {
  readonly call: Call;
  readonly deadline: Deadline;
}

/** An attempt that is abandoned if its node fails before the response begins. */
export class TrackedAttempt {
  /** Ends the request, also when the call is aborted. */
  readonly signal: Scope;
  /** Call it when the response is complete. */
  readonly detach: Cancel;
  isAbandoned = false;
  private untrack: ((ending: Ending) => void) | null;

  constructor(
    private readonly attempt: Attempt,
    failover: Failover,
    runtime: Runtime,
  ) {
    const { call, endpoint, silentAttempts } = attempt;
    this.signal = new Scope(runtime);
    this.detach = onAbort(call.signal, () => {
      this.signal.end(call.signal?.reason);
    });
    const onStalled = call.onStalled ?? ((finding: Finding): void => void this.abandon(finding));
    this.untrack = failover.track({ endpoint, kind: kindOf(call), silentAttempts, onStalled });
  }

  /** The response has begun, or the attempt has failed. Only the first call has an effect. */
  settle(isServed: boolean): void {
    this.untrack?.(isServed ? 'served' : this.attempt.call.signal?.aborted === true ? 'aborted' : 'failed');
    this.untrack = null;
  }

  private async abandon(finding: Finding): Promise<void> {
    if ((await this.isWorthRepeating(finding)) && this.untrack !== null) {
      this.isAbandoned = true;
      this.signal.end(new Error('it stayed silent while another connection responded'));
    }
  }

  private isWorthRepeating(finding: Finding): boolean | Promise<boolean> {
    const { call, deadline, silentAttempts } = this.attempt;
    if (call.isResponseDue !== undefined) {
      return finding === 'moved' || call.isResponseDue(finding === 'likelyLost');
    }
    // Abandoning a request that is only slow wastes its work, and makes the outcome of a write uncertain.
    return deadline.allows(0) && (finding !== 'possiblyLost' || silentAttempts > 0 || rulesOf(call).isUrgent === true);
  }
}

/** Renewals have response times of their own, because a busy node serves them first. */
function kindOf(call: Call): Pending['kind'] {
  if (call.isResponseDue !== undefined) {
    return 'wait';
  }
  return isWrite(call) ? (call.kind === 'renewal' ? 'renewal' : 'write') : 'read';
}
