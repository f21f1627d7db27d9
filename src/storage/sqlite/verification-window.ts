/** Maximum number of steps of a verification that the main thread has yet to handle. Each can have a chunk. */
const stepsAheadMax = 8;

/** Steps of a verification that the main thread reports at a time, so that it wakes the worker less often. */
export const stepsPerReport = stepsAheadMax / 2;

/** Keeps the verification of a snapshot only a few steps ahead of the thread that receives them. */
export class VerificationWindow {
  private ahead = 0;
  private open: () => void = () => undefined;

  /** Notes a step that was sent. Resolves when another one may follow. */
  async enter(): Promise<void> {
    this.ahead += 1;
    while (this.ahead >= stepsAheadMax) {
      await new Promise<void>((resolve) => {
        this.open = resolve;
      });
    }
  }

  /** Notes that the receiver has handled `steps` more steps. */
  recordHandled(steps: number): void {
    this.ahead -= steps;
    this.open();
  }
}
