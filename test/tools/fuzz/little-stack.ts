/** A tenth of the default stack. V8 needs 40 KiB of it to compile a function. */
const stackLeftBytes = 96 * 1024;
const argumentBytes = 8;

/** Arguments fill the stack by a fixed amount, whereas the frames of a recursion shrink once it is optimized. */
const filler = Array<number>(argumentsMax() - stackLeftBytes / argumentBytes).fill(0);

/** Runs `work` with about {@link stackLeftBytes} of stack. */
export function withLittleStack<Result>(work: () => Result): Result {
  return Reflect.apply(work, undefined, filler) as Result;
}

function argumentsMax(): number {
  let fitting = 0;
  for (let step = 2 ** 19; step >= 64; step /= 2) {
    try {
      Reflect.apply(Number, undefined, Array<number>(fitting + step));
      fitting += step;
    } catch {
      // The stack overflowed: the next step is smaller.
    }
  }
  return fitting;
}
