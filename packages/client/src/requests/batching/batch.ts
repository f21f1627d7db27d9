import { batchOperationsMax } from '../../../../../src/shared/protocol/batches.js';
import type { BatchResult } from '../../../../../src/shared/protocol/batches.js';
import { hasCode, RaftdbError } from '../../errors.js';
import { exactJson } from '../../exact-json.js';
import { queryOf } from '../../keys.js';
import { Scope } from '../../lifetime/scope.js';
import { parseWithBytes } from '../../values/wire-form.js';
import type { Success } from '../attempts/attempt.js';
import { clusterIdHeader } from '../call.js';
import type { Call } from '../call.js';
import { WriteOrder } from '../ordering/write-order.js';
import { isFromNode, isNodeUnavailable, isObstructed, isStoreFull, isWrongSite } from '../verdict.js';
import { smallBatchBytesMax } from './batch-size.js';
import type { QueuedBatchSize } from './batch-size.js';
import type { BatchSupport } from './batch-support.js';
import { BatchedCall } from './batched-call.js';
import type { CallParts } from './batched-call.js';
import { resultsIn, withoutBatches } from './channel.js';
import type { Channel } from './channel.js';

/** The calls of a batch share the deadline of the first, so a later one loses at most this much of its timeout. */
const joiningMsMax = 20;

/** The part of their timeout for which calls wait to learn whether the cluster takes batches. */
const probePart = 1 / 4;

/** A node may refuse one copy of a batch with these while another node applies a second copy, which a proxy has made. */
const localStatuses: readonly unknown[] = [401, 403, 507];

type Outcome = Success | { readonly error: unknown };

interface BatchOptions {
  readonly channel: Channel;
  readonly support: BatchSupport;
  /** Null unless the calls have waited for earlier writes. */
  readonly size: QueuedBatchSize | null;
  /** All calls have its format, its timeout and its cluster id, and a signal if it has one. */
  readonly first: Call;
  /** The read level; null for writes. */
  readonly level: string | null;
  /** Called before the calls get their results. */
  readonly onEnd: (callCount: number) => void;
}

/**
 * Calls that travel in one request. After a refusal they are sent alone, and so get exactly their own errors and back-off. Writes then
 * have other idempotency keys, so they go alone only if no copy of the batch can take effect.
 */
export class Batch {
  private startedMs: number;
  /** Ends when no call wants a result any more; null if they have no signals. */
  private readonly scope: Scope | null;
  private calls: BatchedCall[] = [];
  private bytes = 0;
  private abortedCount = 0;
  private isStarted = false;
  private isOpen = true;
  /** Set by the first attempt. All attempts of a write must have the same. */
  private body: string | null = null;
  private isInFlight = false;
  private readonly failures: RaftdbError[] = [];
  private isWithdrawn = false;
  /** Of the calls that are sent alone, several of which can write one key. */
  private order: WriteOrder | undefined;

  constructor(private readonly options: BatchOptions) {
    const { runtime } = options.channel.scope;
    this.startedMs = runtime.nowMs();
    this.scope = options.first.signal === undefined ? null : new Scope(runtime, [], this.checkSignals.bind(this));
  }

  get lastResult(): Promise<unknown> | undefined {
    return this.calls.at(-1)?.result;
  }

  hasCapacityFor({ bytes }: CallParts, bytesMax: number): boolean {
    return (
      this.isOpen &&
      this.calls.length < batchOperationsMax &&
      this.bytes + bytes < bytesMax &&
      this.options.channel.scope.runtime.nowMs() - this.startedMs <= joiningMsMax
    );
  }

  add(parts: CallParts): Promise<unknown> {
    const call = new BatchedCall(parts);
    this.calls.push(call);
    this.bytes += parts.bytes + 1;
    call.followSignal(() => this.recordAborted());
    return call.result;
  }

  /** Only the first call has an effect. Calls can join until the batch has a connection. */
  start(): void {
    if (!this.isStarted) {
      this.isStarted = true;
      void this.run();
    }
  }

  private async run(): Promise<void> {
    const { channel, support, first } = this.options;
    if (!support.isConfirmed && this.calls.length > 1) {
      await support.untilKnown((first.timeoutMs ?? channel.timeoutMs) * probePart);
    }
    if (!support.isConfirmed || this.calls.length === 1) {
      this.dissolve();
      return;
    }
    const request = this.request();
    let outcome = await this.perform(request);
    if ('error' in outcome && isAtLimit(outcome.error)) {
      support.recordRefusal();
      outcome = this.options.level === null && isFromNode(outcome.error) ? await this.withdraw(request) : outcome;
    }
    this.end();
    if ('error' in outcome) {
      this.fail(outcome.error);
    } else {
      this.deliver(outcome);
    }
  }

  /** Sends all calls alone. `Promise.allSettled` would end the batch after the caller's next call, which would then open another one. */
  private dissolve(): void {
    let pending = this.calls.length;
    const countDown = (): void => {
      pending -= 1;
      if (pending === 0) {
        this.end();
      }
    };
    this.isOpen = false;
    for (const call of this.calls) {
      call.result.then(countDown, countDown);
      this.sendAlone(call);
    }
  }

  private end(): void {
    const { size, onEnd } = this.options;
    this.isOpen = false;
    size?.recordEnded({ bytes: this.bytes, startedMs: this.startedMs });
    onEnd(this.calls.length);
  }

  private perform(request: Call): Promise<Outcome> {
    return this.options.channel.perform(request, this.parse.bind(this)).catch((error: unknown) => ({ error }));
  }

  /** Repeats the batch with every call skipped. That uses up its idempotency key, or returns the results of a copy that took effect. */
  private withdraw(request: Call): Promise<Outcome> {
    this.isWithdrawn = true;
    return this.perform({ ...request, kind: 'batchWithdrawal', startedMs: this.startedMs });
  }

  private request(): Call {
    const { channel, first, level } = this.options;
    const clusterId = first.headers?.[clusterIdHeader];
    const writeKind = this.bytes > smallBatchBytesMax ? 'largeBatch' : 'writeBatch';
    return {
      kind: level === null ? writeKind : 'readBatch',
      method: 'POST',
      path: `/batch${queryOf({ level: level ?? undefined })}`,
      headers: clusterId === undefined ? undefined : { [clusterIdHeader]: clusterId },
      idempotencyKey: level === null ? channel.newIdempotencyKey() : undefined,
      timeoutMs: first.timeoutMs,
      startedMs: this.startedMs,
      onExtended: (ms) => {
        this.startedMs += ms;
      },
      signal: this.scope ?? undefined,
      prepare: (call) => this.prepare(call),
      onResponse: (response, error, sentMs) => {
        for (const { parts } of this.calls) {
          parts.call.onResponse?.(response, error, sentMs);
        }
      },
      onFailure: (error) => {
        this.isInFlight = false;
        this.failures.push(error);
      },
    };
  }

  /** No attempt carries out a call that was aborted before it. */
  private prepare(call: Call): Call {
    if (this.body === null) {
      this.isOpen = false;
      this.calls = this.calls.filter(({ isAborted }) => !isAborted);
      this.abortedCount = 0;
      this.body = `{"operations":[${this.calls.map(({ parts }) => parts.json).join(',')}]}`;
    }
    this.isInFlight = true;
    const skipped = this.skippedPositions();
    const skip = skipped.length === 0 ? '' : `${call.path.includes('?') ? '&' : '?'}skip=${skipped.join(',')}`;
    return { ...call, path: call.path + skip, body: this.body };
  }

  private skippedPositions(): number[] {
    const { calls, abortedCount, isWithdrawn } = this;
    return abortedCount === 0 && !isWithdrawn
      ? []
      : calls.flatMap(({ isAborted }, position) => (isAborted || isWithdrawn ? position : []));
  }

  /** The signal of a lock aborts by the clock when it is read. The requester asks this scope before each attempt. */
  private checkSignals(): void {
    for (const call of this.calls) {
      call.checkSignal();
    }
  }

  /** @returns Whether the aborted call may have taken effect. */
  private recordAborted(): boolean {
    const mayHaveHappened =
      this.options.level === null && (this.isInFlight || this.failures.some((error) => error.mayHaveHappened));
    this.abortedCount += 1;
    if (this.abortedCount === this.calls.length) {
      this.isOpen = false;
      this.scope?.end();
    }
    return mayHaveHappened;
  }

  private parse(text: string): unknown {
    const { channel, first, level } = this.options;
    const format = first.operation?.isExact === true ? exactJson : channel.json;
    const results = resultsIn(level === null ? JSON.parse(text) : parseWithBytes(text, format));
    if (results?.length !== this.calls.length) {
      throw new Error('it has no result for each operation');
    }
    return results;
  }

  private deliver({ body, response, attempt }: Success): void {
    const results = body as readonly (BatchResult | null)[];
    // The batch of a token that may write nothing neither finds nor leaves an idempotency record.
    const isUndecided = attempt.deadline.isUncertain && !results.some((result) => result?.status === 200);
    const source = { origin: attempt.endpoint.origin, requestId: response.header('x-request-id'), isUndecided };
    for (const [position, call] of this.calls.entries()) {
      if (!call.settle(results[position] ?? null, source)) {
        this.sendAlone(call);
      }
    }
  }

  private fail(error: unknown): void {
    const { channel, first } = this.options;
    this.recordFailure(error);
    const isRefused = error instanceof RaftdbError && this.mayGoAloneAfter(error);
    const hasTime = channel.scope.runtime.nowMs() - this.startedMs < (first.timeoutMs ?? channel.timeoutMs);
    for (const call of this.calls) {
      if (isRefused && hasTime) {
        this.sendAlone(call);
      } else {
        call.reject(error);
      }
    }
  }

  private recordFailure(error: unknown): void {
    const { support, size } = this.options;
    if (error instanceof RaftdbError && error.status === 413 && this.bytes > smallBatchBytesMax) {
      size?.recordTooLarge(this.bytes);
      return;
    }
    if (isWrongSite(error) || isObstructed(this.failures)) {
      support.recordRefusal();
    }
    if (this.body !== null && hasCode(error, 'UNREACHABLE', 'UNEXPECTED_ANSWER')) {
      support.recordDropped(this.body);
    }
  }

  private mayGoAloneAfter(error: RaftdbError): boolean {
    const isLocal = isNodeUnavailable(error) || (isFromNode(error) && localStatuses.includes(error.status));
    if (error.mayHaveHappened || this.isWithdrawn || (this.options.level === null && isLocal)) {
      return false;
    }
    const isObstructedRead = this.options.level !== null && isObstructed(this.failures);
    return error.status !== null || isObstructedRead || hasCode(error, 'PARSE_FAILED', 'UNEXPECTED_ANSWER');
  }

  private sendAlone(call: BatchedCall): void {
    const { channel } = this.options;
    this.order ??= new WriteOrder(channel, withoutBatches(channel));
    call.sendAlone(this.order, this.startedMs);
  }
}

/** Whether a rate limit or a full store has refused a batch. Some of its calls may pass alone. */
function isAtLimit(error: unknown): error is RaftdbError {
  return error instanceof RaftdbError && !error.mayHaveHappened && (error.status === 429 || isStoreFull(error));
}
