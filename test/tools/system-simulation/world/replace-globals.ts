import crypto from 'node:crypto';
import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';
import timerPromises from 'node:timers/promises';
import { Random } from '../../../../src/lib/random.js';
import type { VirtualClock } from './virtual-clock.js';

/** The wall clock at virtual time 0. */
export const epochMs = Date.UTC(2030, 0, 1);

type Callback = (...args: unknown[]) => void;

/** Gives the server virtual time and seeded randomness, for the rest of this process. Call it before the server is loaded. */
export function replaceGlobals(clock: VirtualClock, seed: () => number): void {
  const random = randomOfEvent(clock, seed);
  replaceTimers(clock);
  Date.now = () => epochMs + clock.nowMs;
  os.uptime = () => clock.nowMs / 1000;
  performance.now = () => clock.nowMs;
  performance.eventLoopUtilization = () => ({ idle: clock.nowMs, active: 0, utilization: 0 });
  process.memoryUsage.rss = () => 0;
  Math.random = () => random().fraction();
  const randomBytes = (size: number): Buffer => Buffer.from(Array.from({ length: size }, () => random().uint32()));
  Object.assign(crypto, {
    randomBytes,
    randomInt: (first: number, second?: number) =>
      random().between(second === undefined ? { from: 0, until: first } : { from: first, until: second }),
    randomUUID: () =>
      randomBytes(16)
        .toString('hex')
        .replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-'),
  });
  syncBuiltinESMExports();
}

/**
 * Each event draws from a generator of its own. Libraries draw when they are first loaded, and keep pools of random values, so a single
 * sequence would depend on the earlier runs of the process.
 */
function randomOfEvent(clock: VirtualClock, seed: () => number): () => Random {
  let current = { key: 0, random: new Random(0) };
  return () => {
    const key = seed() + clock.eventId;
    if (key !== current.key) {
      current = { key, random: new Random(key) };
    }
    return current.random;
  };
}

function replaceTimers(clock: VirtualClock): void {
  const starter =
    (repeats: boolean) =>
    (callback: Callback, ms = 1, ...args: unknown[]): VirtualTimer =>
      new VirtualTimer(clock, callback.bind(undefined, ...args), { ms: Math.max(1, ms), repeats });
  const clear = (timer?: Partial<VirtualTimer> | null): void => timer?.cancel?.();
  Object.assign(globalThis, {
    setTimeout: starter(false),
    setInterval: starter(true),
    setImmediate: (callback: Callback, ...args: unknown[]) =>
      new VirtualTimer(clock, callback.bind(undefined, ...args), { ms: 0, repeats: false }),
    clearTimeout: clear,
    clearInterval: clear,
    clearImmediate: clear,
  });
  Object.assign(timerPromises, {
    setImmediate: (value: unknown) => clock.sleep(0).then(() => value),
    setTimeout: (ms = 1, value?: unknown, { signal }: { signal?: AbortSignal } = {}) =>
      new Promise((resolve, reject) => {
        signal?.throwIfAborted();
        const abort = (): void => {
          reject(new DOMException('The operation was aborted', 'AbortError'));
        };
        signal?.addEventListener('abort', abort);
        clock.after(Math.max(1, ms), () => {
          signal?.removeEventListener('abort', abort);
          resolve(value);
        });
      }),
  });
}

/** The part of Node's `Timeout` that the server uses. */
class VirtualTimer {
  cancel: (() => void) | undefined;

  constructor(
    private readonly clock: VirtualClock,
    private readonly callback: () => void,
    private readonly timing: { readonly ms: number; readonly repeats: boolean },
  ) {
    this.refresh();
  }

  refresh(): this {
    this.cancel?.();
    this.cancel = this.clock.after(this.timing.ms, () => {
      if (this.timing.repeats) {
        this.refresh();
      }
      this.callback();
    });
    return this;
  }

  ref(): this {
    return this;
  }

  unref(): this {
    return this;
  }
}
