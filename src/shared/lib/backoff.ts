/** Random pauses between attempts, so that nodes do not retry in step. They double about each time, up to a limit. */
export class Backoff {
  private failures = 0;

  /**
   * @param limits - First and longest pause in milliseconds.
   * @param source - Draws fractions from 0 to 1: `Math`, or a stand-in.
   */
  constructor(
    private readonly limits: { readonly firstMs: number; readonly maxMs: number },
    private readonly source: { random(): number },
  ) {}

  /** The pause before the next attempt: between half the present step and all of it. */
  nextMs(): number {
    const stepMs = Math.min(this.limits.maxMs, this.limits.firstMs * 2 ** this.failures);
    // Above this exponent the step is the longest pause anyway, whatever the limits are.
    this.failures = Math.min(this.failures + 1, 32);
    return stepMs * (0.5 + this.source.random() / 2);
  }

  /** Notes that the last attempt succeeded. */
  reset(): void {
    this.failures = 0;
  }
}
