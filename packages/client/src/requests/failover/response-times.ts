/** A response is overdue after this long, or after `usualTimesMax` times the usual response time if that is longer. */
const overdueMsMin = 500;
const usualTimesMax = 3;

/**
 * The usual response time of one kind of request: the median of the last three that did not overlap. All requests that have waited for
 * the same election therefore count once, and do not pass for a slow cluster.
 */
export class ResponseTimes {
  overdueMs = overdueMsMin;
  private previousMs = 0;
  private earlierMs = 0;
  private sampledMs = -Infinity;

  note({ sentMs, respondedMs }: { readonly sentMs: number; readonly respondedMs: number }): void {
    if (sentMs < this.sampledMs) {
      return;
    }
    const { previousMs, earlierMs } = this;
    const latestMs = respondedMs - sentMs;
    const medianMs = Math.max(Math.min(previousMs, earlierMs), Math.min(Math.max(previousMs, earlierMs), latestMs));
    this.overdueMs = Math.max(overdueMsMin, usualTimesMax * medianMs);
    this.earlierMs = previousMs;
    this.previousMs = latestMs;
    this.sampledMs = respondedMs;
  }
}
