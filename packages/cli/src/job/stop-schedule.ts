/** Without a renewal, SIGTERM comes this part of the TTL before SIGKILL. A larger part would cut off the client's third attempt to renew. */
const noticePart = 1 / 10;

/** The grace period after the lock was taken away. It is short because the next holder may be running already. */
const revokedGraceMs = 500;

export interface JobTimes {
  readonly ttlMs: number;
  /** From SIGTERM to SIGKILL, as long as the lock is safely held. */
  readonly graceMs: number;
}

interface LockState {
  readonly remainingMs: number;
  readonly signal: { readonly aborted: boolean };
}

/** Decides when a job gets SIGTERM and SIGKILL. */
export class StopSchedule {
  /** Whether the lock was lost, or so close to expiring that the job had to stop. */
  isLockLost = false;
  private safeUntilMs = Infinity;
  private graceUntilMs = Infinity;

  constructor(private readonly times: JobTimes) {}

  /** Whether SIGTERM is due. Never goes back to false. */
  get isStopping(): boolean {
    return this.graceUntilMs !== Infinity;
  }

  /** When SIGKILL is due unless the lock is renewed. */
  get deadlineMs(): number {
    return Math.min(this.safeUntilMs, this.graceUntilMs);
  }

  update(nowMs: number, { remainingMs, signal }: LockState): void {
    const { ttlMs, graceMs } = this.times;
    // After a missed deadline the watchdog has killed the job, even if a renewal has arrived since.
    this.isLockLost ||= nowMs >= this.safeUntilMs || remainingMs <= Math.min(graceMs, ttlMs * noticePart);
    if (remainingMs > 0) {
      this.safeUntilMs = nowMs + remainingMs;
    } else {
      this.graceUntilMs = Math.min(this.graceUntilMs, nowMs + revokedGraceMs);
    }
    if (this.isLockLost || signal.aborted) {
      this.graceUntilMs = Math.min(this.graceUntilMs, nowMs + graceMs);
    }
  }
}
