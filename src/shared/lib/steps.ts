/** A computation that its caller advances in short steps. */
export class Steps<Result> {
  /** Undefined until {@link advance} has returned true. */
  result: Result | undefined;

  constructor(private readonly steps: Iterator<void, Result>) {}

  /** Takes at least one step, and goes on until `mustPause`. @returns Whether the computation has ended. */
  advance(mustPause: () => boolean = (): boolean => false): boolean {
    do {
      const step = this.steps.next();
      if (step.done === true) {
        this.result = step.value;
        return true;
      }
    } while (!mustPause());
    return false;
  }
}
