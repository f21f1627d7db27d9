/** What the node says of a lock that a request got. */
export interface Grant {
  readonly fence: number;
  readonly lease: string;
  readonly ttlMs: number;
  readonly waitedMs: number;
}

/** The time of a lock as a careful holder counts it: by its own clock, from the sending of what was acknowledged. */
export class Tenure {
  private untilMs: number;
  private keepalives = 0;

  /** @param sentMs - When the request that got the lock was sent. */
  constructor(
    readonly grant: Grant,
    sentMs: number,
  ) {
    this.untilMs = sentMs + grant.waitedMs + grant.ttlMs;
  }

  /** A keepalive that was sent then is acknowledged. */
  renewed(sentMs: number): void {
    this.keepalives += 1;
    this.untilMs = Math.max(this.untilMs, sentMs + this.grant.ttlMs);
  }

  /** For reports. */
  get text(): string {
    const { fence, waitedMs } = this.grant;
    return `fence ${fence}, after a wait of ${waitedMs} ms and ${this.keepalives} keepalives`;
  }

  /** For how long nobody may take the lock away; 0 or less: its time is over. */
  leftMs(nowMs: number): number {
    return this.untilMs - nowMs;
  }
}
