import { isFromNode, isTimeout, isUnavailable, limitOf } from '../verdict.js';
import type { Verdict } from '../verdict.js';

/** The part of {@link AttemptHistory.recentAttemptMs} that is left after a quicker attempt. */
const decay = 0.9;

/** What the attempts of one lane have shown, for the calls that wait. Times are those of `Runtime.nowMs()`. */
export class AttemptHistory {
  /** When a per-client limit last refused a call. */
  limitedMs = -Infinity;
  /** When the latest attempt was sent that a node has served. */
  servedMs = -Infinity;
  /** When a node last responded, if only to say that it is busy. */
  respondedMs = -Infinity;
  /** When an attempt last got no response, or found its node unavailable. */
  failedMs = -Infinity;
  /** How long the slower ones among the latest attempts took, unless a node refused them. */
  recentAttemptMs = 0;

  /** @param failed - Null if the attempt has succeeded. */
  record(failed: Verdict | null, sentMs: number, nowMs: number): void {
    const hasResponse = failed === null || isFromNode(failed.error);
    const isServed = failed === null || (hasResponse && failed.next === 'stop');
    if (hasResponse) {
      this.respondedMs = nowMs;
    }
    if (isServed || isTimeout(failed.error)) {
      this.recentAttemptMs = Math.max(nowMs - sentMs, this.recentAttemptMs * decay);
    }
    if (isServed) {
      this.servedMs = Math.max(this.servedMs, sentMs);
    } else if (limitOf(failed.error) !== null) {
      this.limitedMs = nowMs;
    } else if (isUnavailable(failed)) {
      this.failedMs = nowMs;
    }
  }
}
