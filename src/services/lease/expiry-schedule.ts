import type { KeyValueStore } from '../../state-machine/index.js';

/** Interval between expiry checks, in milliseconds. */
export const checkIntervalMs = 250;

/**
 * While anything can expire, the leader advances log time at least this often, in milliseconds. The next leader resumes
 * from the last time in the log.
 */
const advanceIntervalMs = 1000;

/** How far the time of a current state is behind that of its leader while anything can expire, in milliseconds. */
export const stateLagMsMax: number = advanceIntervalMs + checkIntervalMs;

/** A check that is late by more than this many milliseconds indicates that the process was paused. */
const pauseMs = 250;

/**
 * Decides when the leader must append an entry to advance log time. That is necessary only while there are leases,
 * expiring keys or lock waiters.
 *
 * After a process pause the leader skips one check, because unread keepalives may be waiting in its sockets. It never
 * skips two in a row, or a leader that stalls repeatedly would expire nothing.
 */
export class ExpirySchedule {
  private isWaiting = false;

  /** @param checkedMs - When the last check ended. */
  constructor(
    private readonly store: Pick<KeyValueStore, 'peek'>,
    private checkedMs: number,
  ) {}

  /**
   * Begins a check.
   *
   * @param nowMs - By this node's monotonic clock.
   * @returns Whether this check may expire anything.
   */
  begin(nowMs: number): boolean {
    this.isWaiting = !this.isWaiting && nowMs - this.checkedMs > checkIntervalMs + pauseMs;
    this.checkedMs = nowMs;
    return !this.isWaiting;
  }

  end(nowMs: number): void {
    this.checkedMs = nowMs;
  }

  /** @param logMs - The current log time; null if this node is not the leader. */
  isDue(logMs: number | null): boolean {
    const { nextExpiryMs, timeMs } = this.store.peek();
    return logMs !== null && nextExpiryMs !== null && (nextExpiryMs <= logMs || logMs - timeMs >= advanceIntervalMs);
  }
}
