import timers from 'node:timers';
import timerPromises from 'node:timers/promises';
import type { Kernel } from './kernel.js';
import type { SimulatedProcess } from './simulated-process.js';

type Callback = (...args: unknown[]) => void;

/** Makes each timer one of the process that sets it. */
export function replaceTimers(kernel: () => Kernel): void {
  const starter =
    (repeats: boolean) =>
    (callback: Callback, ms = 1, ...args: unknown[]): VirtualTimer =>
      new VirtualTimer(kernel().current, callback.bind(undefined, ...args), { ms: Math.max(1, ms), repeats });
  const clear = (timer?: Partial<VirtualTimer> | null): void => timer?.close?.();
  const replacements = {
    setTimeout: starter(false),
    setInterval: starter(true),
    setImmediate: (callback: Callback, ...args: unknown[]) =>
      new VirtualTimer(kernel().current, callback.bind(undefined, ...args), { ms: 0, repeats: false }),
    clearTimeout: clear,
    clearInterval: clear,
    clearImmediate: clear,
  };
  Object.assign(globalThis, replacements);
  Object.assign(timers, replacements);
  Object.assign(timerPromises, {
    setImmediate: (value: unknown) => new Promise((resolve) => setImmediate(resolve, value)),
    setTimeout: sleep,
  });
}

function sleep(ms?: number, value?: unknown, { signal }: { signal?: AbortSignal } = {}): Promise<unknown> {
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    const abort = (): void => {
      clearTimeout(timer);
      reject(new DOMException('The operation was aborted', 'AbortError'));
    };
    signal?.addEventListener('abort', abort);
    const timer = setTimeout(() => {
      signal?.removeEventListener('abort', abort);
      resolve(value);
    }, ms);
  });
}

/** The part of Node's `Timeout` and `Immediate` that the server uses. */
class VirtualTimer {
  private cancel: (() => void) | undefined;
  private isClosed = false;

  constructor(
    private readonly owner: SimulatedProcess,
    private readonly callback: () => void,
    private readonly timing: { readonly ms: number; readonly repeats: boolean },
  ) {
    this.refresh();
  }

  refresh(): this {
    this.cancel?.();
    if (!this.isClosed) {
      this.cancel = this.owner.after(this.timing.ms, () => {
        if (this.timing.repeats) {
          this.refresh();
        }
        this.callback();
      });
    }
    return this;
  }

  close(): void {
    this.isClosed = true;
    this.cancel?.();
  }

  ref(): this {
    return this;
  }

  /** An unreferenced immediate does not wake the event loop. That of `EventLoopMonitor` sets the next one, and would stop time. */
  unref(): this {
    if (this.timing.ms === 0) {
      this.close();
    }
    return this;
  }
}
