import type { Cancel } from '../runtime.js';

/** What ends a call: a signal of the program, or a `Scope`, which then need not make one. */
export type Signal = AbortSignal | ScopeSignal;

interface ScopeSignal extends Pick<AbortSignal, 'aborted' | 'reason' | 'throwIfAborted'> {
  readonly signal: AbortSignal;
  onEnd(callback: () => void): Cancel;
}

interface Subscribers {
  readonly callbacks: Set<() => void>;
  readonly listener: () => void;
}

const subscribersOf = new WeakMap<AbortSignal, Subscribers>();

/**
 * Calls `callback` when the signal aborts, or at once if it has.
 *
 * All callbacks of an `AbortSignal` share one listener. Node searches a signal's listeners linearly and warns after ten, and a program may pass
 * one signal to thousands of calls.
 */
export function onAbort(signal: Signal | null | undefined, callback: () => void): Cancel {
  if (signal === null || signal === undefined) {
    return doNothing;
  }
  if (signal.aborted) {
    callback();
    return doNothing;
  }
  const subscriber = (): void => {
    callback();
  };
  if (!('addEventListener' in signal)) {
    return signal.onEnd(subscriber);
  }
  const { callbacks, listener } = subscribersOf.get(signal) ?? subscribe(signal);
  callbacks.add(subscriber);
  return () => {
    if (callbacks.delete(subscriber) && callbacks.size === 0) {
      subscribersOf.delete(signal);
      signal.removeEventListener('abort', listener);
    }
  };
}

/** For code outside the client. */
export function abortSignalOf(signal: Signal): AbortSignal {
  return 'addEventListener' in signal ? signal : signal.signal;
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
