/** What the bundled server uses of `node:timers/promises`, whose functions Vitest's fake timers replace. */
import type { TimerOptions } from 'node:timers';
import * as real from './globals.js';

export function setTimeout<Value>(ms: number, value: Value, { signal, ref = true }: TimerOptions = {}): Promise<Value> {
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    const abort = (): void => {
      real.clearTimeout(timer);
      reject(signal?.reason as Error);
    };
    const timer = real.setTimeout(() => {
      signal?.removeEventListener('abort', abort);
      resolve(value);
    }, ms);
    signal?.addEventListener('abort', abort, { once: true });
    if (!ref) {
      timer.unref();
    }
  });
}

export function setImmediate(): Promise<void> {
  return new Promise((resolve) => {
    real.setImmediate(resolve);
  });
}
