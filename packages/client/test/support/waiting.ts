import { Scope } from '../../src/lifetime/scope.js';
import { systemRuntime } from '../../src/runtime.js';

export { untilAborted } from '../../src/lifetime/signals.js';

/** Resolves after a time. @throws The reason of the signal, as soon as it aborts. */
export function pause(ms: number, signal?: AbortSignal): Promise<void> {
  return new Scope(systemRuntime).sleep(ms, signal);
}

export function settlesWithin(work: Promise<unknown>, ms: number): Promise<boolean> {
  return new Scope(systemRuntime).settlesWithin(work, ms);
}
