/** A monotonic clock. It is independent of the calendar and never stops. */
export abstract class Clock {
  /** Milliseconds since some fixed moment, fractions included. */
  abstract nowMs(): number;
}
