import { unknownExpiry } from '../../../../../src/shared/protocol/expiry.js';
import type { RaftdbError } from '../../errors.js';
import type { Runtime } from '../../runtime.js';
import { retryPauseMs } from '../back-off.js';
import { bodyBytesOf, isRepeatable, isWrite } from '../call.js';
import type { Call } from '../call.js';
import type { Deadline } from '../deadline.js';
import type { Endpoints } from '../endpoints.js';
import { rulesOf } from '../kinds.js';
import { isNodeUnavailable, isObstructed, isTimeout, isWrongSite, limitOf } from '../verdict.js';
import type { Verdict } from '../verdict.js';
import type { Attempt, Failed, Parser } from './attempt.js';
import type { ClockRefusals } from './clock-refusal.js';
import { Expiry } from './expiry.js';
import type { LogClock } from './expiry.js';
import { isTimeWithheld, rejectedBodyBytesMax, timeRequestFor } from './time-request.js';

/** So many broken uploads of a call do not count towards its timeout, unless they were shorter than `longUploadMs`. */
const longUploadsMax = 3;
const longUploadMs = 500;

/** So many refusals in a row are retried. A provider may make a new token at each call, and a node refuse them all. */
const tokenChangesMax = 2;
const refusalMsMax = 1000;

export interface RetryContext {
  readonly clock: LogClock;
  readonly runtime: Runtime;
  readonly endpoints: Endpoints;
  readonly clockRefusals: ClockRefusals;
}

/** Decides whether, when and where a call is sent again. */
export class Retries {
  readonly verdicts: Verdict[] = [];
  /** A node that this call tries on its own; null: the client's current node. */
  private detour: URL | null = null;
  private isForwarded = false;
  private longUploads = 0;
  private tokenChanges = 0;
  private clockRetries = 0;
  private silentAttempts = 0;
  /** Null for a read. */
  private readonly expiry: Expiry | null;
  /** Whether the previous attempt has only asked for the log time. Two in a row would be a loop without a pause. */
  private isPrepared = false;

  constructor(
    private call: Call,
    private readonly deadline: Deadline,
    private readonly context: RetryContext,
  ) {
    this.expiry = isWrite(call) ? new Expiry(call, context.clock, deadline) : null;
  }

  /** The attempt to send now. */
  next(parser: Parser): Attempt {
    const call = this.call.prepare?.(this.call) ?? this.call;
    const sentMs = this.context.runtime.nowMs();
    const expiry = this.expiry?.next(sentMs);
    const attempt = {
      call,
      endpoint: this.nextEndpoint(),
      parser,
      deadline: this.deadline,
      number: this.verdicts.length + 1,
      silentAttempts: this.silentAttempts,
      sentMs,
      expiry,
    };
    return expiry === unknownExpiry && this.expiry?.isFixed === false && this.needsTimeRequest(attempt)
      ? { ...attempt, ...timeRequestFor(call) }
      : attempt;
  }

  /** Whether the latest attempt has merely asked for the log time. That is no failure. */
  isPreparatory(failed: Failed): boolean {
    const mayPrepare = !this.isPrepared && this.expiry?.isFixed === false;
    return mayPrepare && (failed.error.code === 'EXPIRY_REJECTED' || isTimeWithheld(this.call, failed));
  }

  /** Takes the verdict of an attempt. @returns The pause before the next one, in milliseconds; null: give up. */
  after(failed: Failed): number | null {
    const { runtime, clock } = this.context;
    const { attempt, error } = failed;
    const spentMs = runtime.nowMs() - attempt.sentMs;
    this.isPrepared = this.isPreparatory(failed);
    this.expiry?.recordFailure(failed, attempt.sentMs);
    if (this.isPrepared) {
      if (error.code !== 'EXPIRY_REJECTED') {
        clock.recordWithheld(attempt.sentMs);
      }
      this.charge(spentMs, 0, failed);
      return 0;
    }
    this.verdicts.push(failed);
    this.silentAttempts += Number(failed.isStalled === true || isTimeout(error));
    if (error.code !== 'UNAUTHENTICATED') {
      this.tokenChanges = 0;
    }
    if (failed.happened !== 'no') {
      this.deadline.recordUncertain(failed.effectiveFromMs);
    }
    if (this.retriesAtOnce(failed, spentMs)) {
      this.deadline.recordAttempt(spentMs);
      return 0;
    }
    return this.isFinal(failed) ? null : this.pauseAfter(failed, spentMs);
  }

  /** Takes the failure of an attempt that has stalled before. In a slow cluster, only such an attempt may bring the log time. */
  recordLate({ error, attempt }: Failed): void {
    this.expiry?.recordTime(error, attempt.sentMs);
  }

  private needsTimeRequest({ call, number, sentMs }: Attempt): boolean {
    const { clock, endpoints } = this.context;
    // A proxy that drops that request must not keep the call itself from being sent.
    const mayGetTime = number <= endpoints.count + 1 && !clock.isWithheldAt(sentMs);
    return !this.isPrepared && (call.kind === 'upload' || (mayGetTime && bodyBytesOf(call) > rejectedBodyBytesMax));
  }

  /** The failures whose remedy is known, so that a pause would gain nothing. */
  private retriesAtOnce(failed: Failed, spentMs: number): boolean {
    const { endpoints, clockRefusals } = this.context;
    if (failed.isStalled === true) {
      // The client is at a healthy node already. A call that searches alone has yet to move.
      this.detour &&= endpoints.after(failed.attempt.endpoint);
      return true;
    }
    if (clockRefusals.prepareRetry(failed, this.clockRetries)) {
      this.clockRetries += 1;
      this.move(failed);
      return true;
    }
    if (failed.isTokenReplaced === true && this.tokenChanges < tokenChangesMax) {
      // A token that has expired during a wait was valid.
      this.tokenChanges += (this.call.waitMs ?? 0) > 0 && spentMs > refusalMsMax ? 0 : 1;
      return true;
    }
    return false;
  }

  private pauseAfter(failed: Failed, spentMs: number): number | null {
    const { runtime, endpoints } = this.context;
    const { attempt, error } = failed;
    if (this.yieldsTo(error)) {
      // A proxy that refuses one route still serves the others.
      if (!isWrongSite(error)) {
        this.move(failed);
      }
      return null;
    }
    this.move(failed);
    const pauseMs = retryPauseMs(failed, { attempt: attempt.number, endpoints: endpoints.count }, runtime);
    this.charge(spentMs, pauseMs, failed);
    if (error.status === 307 && !this.isForwarded) {
      this.askToForward();
    }
    return this.mayRetry(failed, pauseMs) ? pauseMs : null;
  }

  private nextEndpoint(): URL {
    const { endpoints } = this.context;
    return this.detour ?? (rulesOf(this.call).isVital === true ? endpoints.forRenewals : endpoints.current);
  }

  private isFinal({ error, next }: Verdict): boolean {
    const hasExpired = error.code === 'EXPIRY_REJECTED' && this.expiry?.isFixed === true;
    return next === 'stop' || hasExpired || this.call.signal?.aborted === true;
  }

  /** A write keeps its idempotency key where it can: a proxy may have given the same attempt to another node, which applies it. */
  private yieldsTo(error: RaftdbError): boolean {
    const { isOptional, isRead } = rulesOf(this.call);
    const keepsKey = this.call.idempotencyKey !== undefined && isNodeUnavailable(error);
    const isRefusal =
      error.status === null
        ? isRead === true && isObstructed(this.verdicts.map((verdict) => verdict.error))
        : error.status !== 307 && !keepsKey;
    return isOptional === true && isRefusal && this.verdicts.every(({ happened }) => happened === 'no');
  }

  /**
   * All calls leave a node that has failed. A call that finds no free slot searches alone: others, such as keepalives, must not follow it
   * from a healthy node to one that hangs.
   */
  private move({ attempt: { endpoint, number, sentMs }, error }: Failed): void {
    const { endpoints } = this.context;
    const limit = limitOf(error);
    // What other attempts have left of the call's time can be too short for any node.
    const wasFair = number === 1 || this.deadline.wasFair(sentMs) || !isTimeout(error);
    if (error.code === 'OVERLOADED' && rulesOf(this.call).isVital !== true) {
      endpoints.leaveOverloaded(endpoint);
    } else if (limit === null && wasFair) {
      endpoints.leave(endpoint);
    }
    if (limit !== 'requests' && (this.detour !== null || limit !== null)) {
      this.detour = endpoints.after(endpoint);
    }
  }

  private charge(spentMs: number, pauseMs: number, { error, aliveMs }: Failed): void {
    const { deadline } = this;
    if (limitOf(error) !== null && deadline.recordLimited(spentMs + pauseMs)) {
      return;
    }
    if (aliveMs >= longUploadMs && this.longUploads < longUploadsMax) {
      this.longUploads += 1;
      deadline.extend(aliveMs);
    } else {
      deadline.recordAttempt(spentMs);
    }
  }

  private mayRetry({ attempt: { number }, error, happened }: Failed, pauseMs: number): boolean {
    const { waitMs = 0 } = this.call;
    const { endpoints } = this.context;
    // A lock waiter backs off by itself, because the pause shortens the wait of its next attempt.
    const isLeftToCaller = waitMs > 0 && pauseMs > 0 && limitOf(error) !== null;
    const isWrongAddress = isWrongSite(error) && !endpoints.isConfirmed && number >= endpoints.count;
    return !isLeftToCaller && !isWrongAddress && (happened === 'no' || isRepeatable(this.call));
  }

  /** The leader's address may be unreachable for this program. */
  private askToForward(): void {
    const { path } = this.call;
    this.isForwarded = true;
    this.call = { ...this.call, path: `${path}${path.includes('?') ? '&' : '?'}redirect=false` };
  }
}
