import { setFlagsFromString } from 'node:v8';

/** V8 options that work only on Node's command line. A test keeps `package.json`, the Dockerfile and the docs equal to them. */
export const COMMAND_LINE_FLAGS: readonly string[] = [
  /** On few cores, the default of four helper threads takes processor time from the main thread. */
  '--v8-pool-size=1',

  /** The memory reducer takes a lightly loaded node for idle, and discards optimized code. */
  '--no-memory-reducer',
];

/** V8 flags that the process sets for all its threads. */
export const HEAP_FLAGS = [
  /**
   * The heap may double before V8 collects garbage in all of it.
   *
   * Values are stored outside the heap while they pass through. V8 counts them as well, but it limits the growth of the heap by how
   * fast the heap alone fills. On a follower that receives values of 16 KB it collected an almost unchanged heap seven times a second.
   */
  '--heap-growing-percent=100',

  /**
   * Every object is created in the young generation.
   *
   * V8 creates an object in the old generation if earlier objects of the same code lived long, such as those of waiting writes. Even a
   * short-lived one then keeps whole requests in memory until the next full collection, and collecting the young generation takes
   * ten times as long.
   */
  '--no-allocation-site-pretenuring',
];

/** To be called after the program is loaded: with other flags, V8 compiles again what Node has in its code cache. */
export function setHeapFlags(): void {
  for (const flag of HEAP_FLAGS) {
    setFlagsFromString(flag);
  }
}
