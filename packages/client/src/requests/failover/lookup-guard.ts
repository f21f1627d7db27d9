/** So many probes in a row may stay silent within the period. */
const silent = { countMax: 2, periodMs: 15_000 };

/** A probe this slow has probably waited for a name server, whose usual timeout is five seconds. None follows during the pause. */
const slow = { thresholdMs: 4000, pauseMs: 60_000 };

/**
 * Limits the probes of a transport that may start a DNS lookup for each connection, as `fetch` does. Aborting a request does not cancel
 * its lookup, so while DNS is slow, those of probes would queue up ahead of the calls.
 */
export class LookupGuard {
  /** When the probes were sent that follow the last one to settle. */
  private silentSinceMs: readonly number[] = [];
  private pausedUntilMs = -Infinity;

  allows(nowMs: number): boolean {
    this.silentSinceMs = this.silentSinceMs.filter((sentMs) => nowMs - sentMs < silent.periodMs);
    return this.silentSinceMs.length < silent.countMax && nowMs >= this.pausedUntilMs;
  }

  recordSent(sentMs: number): void {
    this.silentSinceMs = [...this.silentSinceMs, sentMs];
  }

  /** A probe has got a response or an error of the network, so its lookup is over. */
  recordSettled({ sentMs, nowMs }: { readonly sentMs: number; readonly nowMs: number }): void {
    this.silentSinceMs = this.silentSinceMs.filter((otherMs) => otherMs > sentMs);
    if (nowMs - sentMs >= slow.thresholdMs) {
      this.pausedUntilMs = nowMs + slow.pauseMs;
    }
  }
}
