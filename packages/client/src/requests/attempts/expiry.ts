import {
  expiryHeader,
  expiryText,
  logTimeIn,
  parseLogTime,
  unknownExpiry,
} from '../../../../../src/shared/protocol/expiry.js';
import type { LogTime } from '../../../../../src/shared/protocol/expiry.js';
import { retentionMarginMs } from '../../../../../src/shared/protocol/retries.js';
import type { Call } from '../call.js';
import { defaultRetentionMs } from '../deadline.js';
import type { Deadline } from '../deadline.js';
import { rulesOf } from '../kinds.js';
import type { Verdict } from '../verdict.js';

/** An expiry lies this far behind the end of its call, in case the leader's clock runs faster than this one. */
const driftMs = 1000;

/** The time of a log entry, which was appended after `sentMs` by `Runtime.nowMs()`. */
interface Sample {
  readonly time: LogTime;
  readonly sentMs: number;
}

/** The log time that the latest write of a client has seen. */
export class LogClock {
  private latest: Sample | null = null;
  private withheldMs = -Infinity;

  /** Null if there is none that leaves a call its whole timeout within the retention. */
  recentAt(nowMs: number): Sample | null {
    return this.latest !== null && nowMs - this.latest.sentMs < retentionMarginMs ? this.latest : null;
  }

  /** Whether a request for the time has recently got none, so that another would only add a round trip. */
  isWithheldAt(nowMs: number): boolean {
    return nowMs - this.withheldMs < retentionMarginMs;
  }

  recordWithheld(sentMs: number): void {
    this.withheldMs = sentMs;
  }

  note(sample: Sample): void {
    if (sample.sentMs >= (this.latest?.sentMs ?? -Infinity)) {
      this.latest = sample;
    }
  }

  recordHeader(text: string | null, sentMs: number): void {
    const time = parseLogTime(text);
    if (time !== null) {
      this.note({ time, sentMs });
    }
  }
}

/**
 * Chooses the expiry for the attempts of one write: the end of its call, in log time (ADR 36). A wrong estimate costs only a rejection.
 * Safety rests on one rule: once an attempt may have taken effect, all later ones have the same expiry.
 */
export class Expiry {
  isFixed: boolean;
  private text: string;
  /** From the rejection of the previous attempt. It counts however long that attempt took. */
  private offered: Sample | null = null;
  private readonly clock: LogClock | null;

  constructor(
    private readonly call: Call,
    clock: LogClock,
    private readonly deadline: Deadline,
  ) {
    // A forwarded request may bring its own.
    const given = call.headers?.[expiryHeader];
    this.isFixed = given !== undefined;
    this.text = given ?? unknownExpiry;
    this.clock = rulesOf(call).needsFreshExpiry === true ? null : clock;
  }

  /** The header for an attempt that starts now. */
  next(nowMs: number): string {
    if (!this.isFixed) {
      const sample = this.offered ?? this.clock?.recentAt(nowMs) ?? null;
      this.text = sample === null ? unknownExpiry : this.textFrom(sample, nowMs);
      this.offered = null;
    }
    return this.text;
  }

  /** Takes the verdict of the latest attempt. */
  recordFailure({ error, happened }: Verdict, sentMs: number): void {
    // An attempt that asks for the time can take effect only if a proxy drops its expiry.
    this.isFixed ||= happened !== 'no' && this.text !== unknownExpiry;
    this.recordTime(error, sentMs);
  }

  /** Takes the log time from a rejection. */
  recordTime({ details }: Verdict['error'], sentMs: number): void {
    const time = logTimeIn(details);
    if (time !== null) {
      this.offered = { time, sentMs };
      this.clock?.note(this.offered);
    }
  }

  /** The retention counts from the sample itself, because a new leader may resume from there. */
  private textFrom({ time, sentMs }: Sample, nowMs: number): string {
    const { call, deadline } = this;
    // An upload does not count towards the timeout, so its retry can begin minutes later.
    const isUpload = call.kind === 'upload';
    const endMs = isUpload ? Infinity : nowMs + deadline.limitsAt(nowMs).wholeMs + driftMs;
    const retentionMs = Math.min(time.retentionMs, isUpload ? defaultRetentionMs : deadline.retentionMs);
    // A lost request for the time may have left a record, if the proxy on its way drops expiries.
    const recordAgeMs = call.idempotencyKey === undefined ? 0 : deadline.uncertainMs;
    return expiryText(time, Math.min(endMs - sentMs, Math.max(0, retentionMs - recordAgeMs)));
  }
}
