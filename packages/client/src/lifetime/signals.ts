import type { Cancel } from '../runtime.js';

interface Subscribers {
  readonly callbacks: Set<() => void>;
  readonly listener: () => void;
}

const subscribersOf = new WeakMap<AbortSignal, Subscribers>();

/**
 * Calls `callback` when the signal aborts, or at once if it has.
 *
 * All callbacks of a signal share one listener. Node searches a signal's listeners linearly and warns after ten, and a program may pass
 * one signal to thousands of calls.
 */
export function onAbort(signal: AbortSignal | null | undefined, callback: () => void): Cancel {
  if (signal === null || signal === undefined) {
    return doNothing;
  }
  if (signal.aborted) {
    callback();
    return doNothing;
  }
  const { callbacks, listener } = subscribersOf.get(signal) ?? subscribe(signal);
  const subscriber = (): void => {
    callback();
  };
  callbacks.add(subscriber);
  return () => {
    if (callbacks.delete(subscriber) && callbacks.size === 0) {
      subscribersOf.delete(signal);
      signal.removeEventListener('abort', listener);
    }
  };
}

/** Resolves when the signal aborts; at once if it has. */
export function untilAborted(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    onAbort(signal, resolve);
  });
}

function subscribe(signal: AbortSignal): Subscribers {
  const callbacks = new Set<() => void>();
  const listener = (): void => {
    for (const callback of callbacks) {
      callback();
    }
  };
  signal.addEventListener('abort', listener, { once: true });
  subscribersOf.set(signal, { callbacks, listener });
  return { callbacks, listener };
}

function doNothing(): void {
  // There is no listener to remove.
}
