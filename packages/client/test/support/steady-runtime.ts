import { systemRuntime } from '../../src/runtime.js';
import type { Runtime } from '../../src/runtime.js';

/**
 * A runtime whose clock stands still during synchronous code, for tests that expect calls to share a batch. A busy machine can pause
 * the process between two calls for longer than a batch stays open.
 */
export function steadyRuntime(skippedMs: () => number = () => 0): Runtime {
  let readMs: number | null = null;
  const nowMs = (): number => {
    if (readMs === null) {
      readMs = systemRuntime.nowMs();
      void Promise.resolve().then(() => (readMs = null));
    }
    return readMs + skippedMs();
  };
  return { ...systemRuntime, nowMs };
}
