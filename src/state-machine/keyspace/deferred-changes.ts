/** Keys that one step looks up, writes or deletes. */
export const keysPerStep = 256;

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

/** Calls `each` with one batch of the keys in each step. */
export function* inBatches<Key>(
  keys: { readonly length: number; slice(from: number, until: number): readonly Key[] },
  each: (batch: readonly Key[]) => void,
): Generator<void, void> {
  for (let from = 0; from < keys.length; from += keysPerStep) {
    each(keys.slice(from, from + keysPerStep));
    yield;
  }
}

function* asLastStep(work: () => void): Generator<void, void> {
  yield;
  work();
}
