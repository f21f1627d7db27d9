/** Time in which the attempts of an address are counted together, in milliseconds. */
const windowMs = 10_000;

/** Most wrong tokens of an address in that time. Each one has the node ask the leader. */
const attemptsMax = 20;

/** Most addresses that are told apart. Further ones share one count. */
const addressesMax = 10_000;

/** Counts wrong tokens by the address that they came from. */
export class FailedAttempts {
  private readonly counts = new Map<string, number>();
  private sinceMs = 0;

  constructor(private readonly nowMs: () => number = () => performance.now()) {}

  /** Counts an attempt. @returns Whether the address has made too many of them. */
  record(address: string): boolean {
    const nowMs = this.nowMs();
    if (nowMs - this.sinceMs >= windowMs) {
      this.counts.clear();
      this.sinceMs = nowMs;
    }
    const counted = this.counts.has(address) || this.counts.size < addressesMax ? address : '';
    const count = (this.counts.get(counted) ?? 0) + 1;
    this.counts.set(counted, count);
    return count > attemptsMax;
  }
}
