import type { BatchResult } from '../../../../../src/shared/protocol/batches.js';
import { onAbort } from '../../lifetime/signals.js';
import type { Cancel } from '../../runtime.js';
import type { Parser } from '../attempts/attempt.js';
import type { Call, Operation } from '../call.js';
import type { WriteOrder } from '../ordering/write-order.js';
import { abortOutcomeOf, unlessUncertain } from '../outcome.js';
import { verdictOf } from '../verdict.js';

export interface CallParts {
  readonly call: Call;
  readonly operation: Operation;
  /** For the response, if the call is sent alone. */
  readonly parser: Parser;
  readonly json: string;
  /** The size of the JSON in UTF-8. */
  readonly bytes: number;
}

interface ResultSource {
  readonly origin: string;
  readonly requestId: string | null;
  /** An earlier attempt may take effect, or may have, although this one is forbidden. */
  readonly isUndecided: boolean;
}

/** One call of a batch, until it has its result. */
export class BatchedCall {
  readonly result: Promise<unknown>;
  isAborted = false;
  private resolve!: (body: unknown) => void;
  private fail!: (reason: unknown) => void;
  private unsubscribe: Cancel | null = null;

  constructor(readonly parts: CallParts) {
    this.result = new Promise((resolve, reject) => {
      this.resolve = resolve;
      this.fail = reject;
    });
  }

  /** Rejects the call as soon as its signal aborts. @param onAborted - Tells whether it may have taken effect. */
  followSignal(onAborted: () => boolean): void {
    const { signal } = this.parts.call;
    if (signal !== undefined) {
      this.unsubscribe = onAbort(signal, () => {
        this.isAborted = true;
        this.fail(abortOutcomeOf(signal.reason, [{ happened: onAborted() ? 'unknown' : 'no' }]));
      });
    }
  }

  /** Lets a signal that depends on the clock abort now. */
  checkSignal(): boolean {
    return this.parts.call.signal?.aborted === true;
  }

  /** @returns False if the call did not take effect, and needs a request of its own. */
  settle(result: BatchResult | null, { origin, requestId, isUndecided }: ResultSource): boolean {
    const { operation } = this.parts;
    this.unsubscribe?.();
    if (result === null) {
      return false;
    }
    if (result.status === 200 || result.code === 'KEY_NOT_FOUND') {
      this.resolve(operation.bodyOf(result));
      return true;
    }
    // A forbidden operation neither finds nor leaves an idempotency record.
    const isUncertain = isUndecided && result.code === 'FORBIDDEN';
    if (!isUncertain && isRepeatedAlone(operation, result)) {
      return false;
    }
    // The program knows nothing of the batch.
    const text = JSON.stringify({ ...result, requestId, detail: result.detail?.replace(/^operations\S+: /, '') });
    const failure = { kind: 'status', status: result.status, retryAfter: null, text, json: JSON } as const;
    const { error } = verdictOf(failure, { origin, canTakeEffect: true });
    this.fail(isUncertain ? unlessUncertain(error, [{ happened: 'unknown' }]) : error);
    return true;
  }

  reject(error: unknown): void {
    this.unsubscribe?.();
    this.fail(error);
  }

  /** @param startedMs - When its timeout began. */
  sendAlone(order: WriteOrder, startedMs: number): void {
    const { call, parser } = this.parts;
    this.unsubscribe?.();
    if (!this.isAborted) {
      order.run({ ...call, startedMs }, parser).then(this.resolve, this.fail);
    }
  }
}

/** Alone, a refused read may succeed, such as one that did not fit. */
function isRepeatedAlone({ level, needsOwnRefusal = false }: Operation, { code }: BatchResult): boolean {
  return needsOwnRefusal || (level !== null && code !== 'FORBIDDEN');
}
