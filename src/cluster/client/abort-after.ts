/** A signal and the way to release it. */
export interface TimedAbort {
  readonly signal: AbortSignal;
  /** Clears the timer and the listeners; the signal does not change any more. */
  stop(): void;
}

/**
 * A signal that aborts after `ms`, or with any of the others.
 *
 * `AbortSignal.timeout` is no substitute: its timer cannot be cleared, and ignores a virtual clock.
 */
export function abortAfter(ms: number, others: readonly AbortSignal[]): TimedAbort {
  const controller = new AbortController();
  const abort = (): void => {
    controller.abort();
  };
  const timer = setTimeout(() => {
    controller.abort(new Error(`no response within ${ms} ms`));
  }, ms);
  for (const other of others) {
    if (other.aborted) {
      abort();
    }
    other.addEventListener('abort', abort);
  }
  return {
    signal: controller.signal,
    stop: () => {
      clearTimeout(timer);
      for (const other of others) {
        other.removeEventListener('abort', abort);
      }
    },
  };
}
