/**
 * Changes that the present command has decided on but not made yet, in order.
 *
 * They are finished before keys or history are read and before the next command, so nobody sees a part of them.
 */
export class DeferredChanges {
  private readonly queue: Iterator<void, unknown>[] = [];

  get isEmpty(): boolean {
    return this.queue.length === 0;
  }

  add(steps: Iterator<void, unknown>): void {
    this.queue.push(steps);
  }

  /** Runs `work` after all changes that were added so far: at once if there are none. */
  afterwards(work: () => void): void {
    if (this.isEmpty) {
      work();
    } else {
      this.add(asLastStep(work));
    }
  }

  step(): void {
    if (this.queue[0]?.next().done === true) {
      this.queue.shift();
    }
  }

  finish(): void {
    while (!this.isEmpty) {
      this.step();
    }
  }
}

function* asLastStep(work: () => void): Generator<void, void> {
  yield;
  work();
}
