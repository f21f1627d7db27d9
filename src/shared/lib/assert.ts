/** An invariant of the code does not hold. The state can no longer be trusted, and the process must stop. */
export class InvariantViolation extends Error {
  constructor(message: string) {
    super(`broken invariant: ${message}`);
    this.name = 'InvariantViolation';
  }
}

/**
 * Checks what always holds at this point.
 *
 * @throws InvariantViolation if it does not. Only the outermost handler may catch it.
 */
export function assert(condition: boolean, message: string): asserts condition {
  if (!condition) {
    throw new InvariantViolation(message);
  }
}

/**
 * The element at `index`. The caller knows that it exists.
 *
 * @throws InvariantViolation if it does not.
 */
export function at<T>(items: readonly T[], index: number): T {
  const item = items[index];
  // Not `assert`: formatting its message would cost more than the access.
  if (item === undefined) {
    throw new InvariantViolation(`no element at ${index} of ${items.length}`);
  }
  return item;
}
