/** Longest time that a timer can wait, in milliseconds: after a longer one it ends at once. */
const timerMsMax = 2 ** 31 - 1;

/** As `setTimeout`, which would not wait at all for a time of more than 24 days. */
export function startTimer(end: () => void, ms: number): ReturnType<typeof setTimeout> {
  return setTimeout(end, Math.min(ms, timerMsMax));
}

/** Resolves after a time. @throws The reason of the signal, as soon as it aborts. */
export function pause(ms: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    const stop = (): void => {
      clearTimeout(timer);
      reject(signal?.reason as Error);
    };
    const timer = startTimer(() => {
      signal?.removeEventListener('abort', stop);
      resolve();
    }, ms);
    signal?.addEventListener('abort', stop, { once: true });
  });
}

/** Resolves when the signal aborts; at once if it has. */
export function untilAborted(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) {
      resolve();
    } else {
      signal.addEventListener('abort', () => {
        resolve();
      });
    }
  });
}
