import type { KeyValueStore } from '../../state-machine/index.js';

/** Pause between two looks, in milliseconds. */
export const checkIntervalMs = 250;

/** The log has a new time at least this often while something can end, in milliseconds: the next leader goes on from there. */
const noteMs = 1000;

/** A look that is late by this long shows that the process was paused, in milliseconds. */
const pauseMs = 250;

/**
 * Says when the leader has to write into the log that time goes by: while there are leases, keys that expire or requests that wait.
 *
 * After a pause the leader waits for one look, since keepalives may be in its sockets. It never waits twice in a row, or a leader that
 * stalls again and again would expire nothing.
 */
export class ExpirySchedule {
  private isWaiting = false;

  /** @param checkedMs - When the last look ended. */
  constructor(
    private readonly store: Pick<KeyValueStore, 'peek'>,
    private checkedMs: number,
  ) {}

  /**
   * Begins a look.
   *
   * @param nowMs - By the clock of this node, which only goes forward.
   * @returns Whether anything may expire in this look.
   */
  begin(nowMs: number): boolean {
    this.isWaiting = !this.isWaiting && nowMs - this.checkedMs > checkIntervalMs + pauseMs;
    this.checkedMs = nowMs;
    return !this.isWaiting;
  }

  end(nowMs: number): void {
    this.checkedMs = nowMs;
  }

  /** @param logMs - The time of the log now; null if this node does not lead. */
  isDue(logMs: number | null): boolean {
    const { nextExpiryMs, timeMs } = this.store.peek();
    return logMs !== null && nextExpiryMs !== null && (nextExpiryMs <= logMs || logMs - timeMs >= noteMs);
  }
}
