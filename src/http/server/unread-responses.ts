import { SMALL_BODY_BYTES } from '../../shared/io/byte-budget.js';
import type { ByteBudget } from '../../shared/io/byte-budget.js';
import type { Connection } from '../connections/connection.js';
import { readSendQueues } from '../connections/kernel-sockets.js';
import type { ResponseBufferOwner } from '../connections/response-buffer.js';

/** Longest pause between measurements while the budget is full, in milliseconds. */
const PAUSE_MS_MAX = 64;

/**
 * Measures how many response bytes the clients have not read yet, and resets those that have stopped reading (ADR 26).
 *
 * A written byte counts towards the response budget until a measurement shows that it was delivered. A measurement
 * reads the kernel's table of sockets, which takes milliseconds, so it happens only when the budget or a stalled client
 * requires one.
 */
export class UnreadResponses implements ResponseBufferOwner {
  /** Written since the last measurement began. */
  private unmeasuredBytes = 0;
  private measuredMs = 0;
  private isMeasuring = false;
  private pauseMs = 1;
  /**
   * The shortest pause. It grows with the duration of a measurement, which depends on the number of sockets in the
   * system.
   */
  private pauseMsMin = 1;
  private timer: NodeJS.Timeout | null = null;

  /**
   * @param connections - The registry of the server.
   * @param stallMs - How long a client may read nothing, even if the budget has capacity.
   */
  constructor(
    private readonly connections: ReadonlySet<Connection>,
    readonly budget: ByteBudget,
    readonly stallMs: number,
  ) {}

  recordWritten(bytes: number): void {
    this.unmeasuredBytes += bytes;
    if (bytes > 0 && (this.budget.isFull || this.unmeasuredBytes >= this.budget.limitBytes / 2)) {
      this.measureSoon();
    }
  }

  measureSoon(): void {
    this.measureIn(this.pauseMsMin);
  }

  /** Called periodically. Counts the small responses, which skip the accounting when they are sent. */
  sweep(nowMs: number): void {
    const isStallCheckDue = nowMs - this.measuredMs >= this.stallMs / 8;
    for (const { responseBuffer } of this.connections) {
      responseBuffer?.countWritten();
      if (isStallCheckDue && (responseBuffer?.heldBytes ?? 0) > SMALL_BODY_BYTES) {
        this.measureSoon();
      }
    }
  }

  /** Replaces a scheduled measurement only if this pause is shorter. Does nothing while one is running. */
  private measureIn(pauseMs: number): void {
    if (this.isMeasuring || (this.timer !== null && this.pauseMs <= pauseMs)) {
      return;
    }
    clearTimeout(this.timer ?? undefined);
    this.pauseMs = pauseMs;
    this.timer = setTimeout(() => void this.measure(), pauseMs).unref();
  }

  private async measure(): Promise<void> {
    this.timer = null;
    this.isMeasuring = true;
    const startMs = performance.now();
    this.unmeasuredBytes = 0;
    const holding = [...this.connections].flatMap((connection) => {
      const buffer = connection.responseBuffer;
      return buffer !== undefined && buffer.heldBytes > 0 ? { connection, buffer } : [];
    });
    for (const { buffer } of holding) {
      buffer.beginMeasurement();
    }
    const queues = await readSendQueues(new Set(holding.map(({ buffer }) => buffer.kernel.table)));
    const nowMs = performance.now();
    for (const { connection, buffer } of holding.filter((each) => each.buffer.kernel.isOpen)) {
      buffer.endMeasurement(queues, nowMs);
      if (nowMs - buffer.progressMs > this.stallMs) {
        buffer.cutOff();
        this.budget.onCutOff();
      } else {
        connection.closeIfDrained();
      }
    }
    this.measuredMs = nowMs;
    this.pauseMsMin = Math.min(PAUSE_MS_MAX, Math.ceil(4 * (nowMs - startMs)) || 1);
    this.isMeasuring = false;
    if (this.budget.isFull) {
      this.measureIn(Math.min(PAUSE_MS_MAX, 2 * this.pauseMs));
    }
  }
}
