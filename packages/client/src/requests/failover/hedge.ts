import type { Scope } from '../../lifetime/scope.js';
import type { Call } from '../call.js';
import { isTransient } from '../verdict.js';

/**
 * Performs a call that may take effect twice. If it stalls, it stays open and a copy races it: abandoning a renewal that is only slow
 * could cost its lease. The copy fails over like any other call.
 */
export function hedge<Result>(parent: Scope, call: Call, perform: (call: Call) => Promise<Result>): Promise<Result> {
  return parent.child(call.signal).run((signal) => {
    let onStalled: (() => void) | undefined;
    const stall = new Promise<void>((resolve) => (onStalled = resolve));
    const first = perform({ ...call, signal, onStalled });
    const copy = stall.then(() => perform(call));
    return Promise.race([first, copy.catch((error: unknown) => (isTransient(error) ? first : copy))]);
  });
}
