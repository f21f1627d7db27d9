import type { Cancel, Runtime } from '../runtime.js';
import { onAbort } from './signals.js';
import type { Signal } from './signals.js';

/** The Nest module is bundled with its own copy of this class, so it passes the client a signal. */
type Parent = Signal | null | undefined;

/** The reason of `end()` without one, as `abort()` has it. It is shared because its stack trace costs more than the rest of a scope. */
let defaultReason: unknown;

/**
 * The lifetime of a piece of work, and the owner of its signal, timers and child scopes.
 *
 * A scope ends by {@link end} or with one of its parents. Either way it aborts its signal first, and then cancels what it owns.
 * An ended scope leaves nothing in its parents, unlike a signal of `AbortSignal.any`.
 */
export class Scope {
  /** Made on demand: most scopes never need a signal, and Node is slow to make and abort one. */
  private controller: AbortController | null = null;
  private readonly owned = new Set<Cancel>();
  private hasEnded = false;
  private makeReason: (() => unknown) | undefined;
  private madeReason: unknown;

  /** @param checkClock - Ends the scope if its time is over. Called whenever somebody asks whether it has ended. */
  constructor(
    readonly runtime: Runtime,
    private readonly parents: readonly Parent[] = [],
    private readonly checkClock?: () => void,
  ) {
    for (const parent of parents) {
      const end = (): void => {
        this.end(parent?.reason);
      };
      this.own(parent instanceof Scope ? parent.onEnd(end) : onAbort(parent, end));
    }
  }

  /** Reading `aborted` asks {@link isEnded}, so it is right even if the process was too busy or frozen to run a timer. */
  get signal(): AbortSignal {
    if (this.controller === null) {
      this.controller = new AbortController();
      Object.defineProperties(this.controller.signal, {
        aborted: { get: () => this.isEnded, configurable: true },
        throwIfAborted: { value: this.throwIfAborted.bind(this), configurable: true, writable: true },
      });
      if (this.hasEnded) {
        this.controller.abort(this.reason);
      }
    }
    return this.controller.signal;
  }

  /** Why the scope has ended. */
  get reason(): unknown {
    return (this.madeReason ??= this.makeReason?.());
  }

  get isEnded(): boolean {
    this.checkExpiry();
    return this.hasEnded;
  }

  /** With {@link throwIfAborted}, it makes a scope a {@link Signal}. */
  get aborted(): boolean {
    return this.isEnded;
  }

  /** Ends the scope now if its time, or that of a parent, is over. */
  checkExpiry(): void {
    if (!this.hasEnded) {
      this.checkClock?.();
      const ended = this.parents.find((parent) => parent?.aborted);
      if (ended) {
        this.end(ended.reason);
      }
    }
  }

  /** @throws The reason with which the scope has ended. */
  throwIfAborted(): void {
    if (this.isEnded) {
      throw this.reason;
    }
  }

  /** Only the first call has an effect. */
  end(reason?: unknown): void {
    this.endWith(() => reason ?? (defaultReason ??= AbortSignal.abort().reason));
  }

  /** As {@link end}, for an error that is seldom read: its stack trace is taken on demand. */
  endWith(makeReason: () => unknown): void {
    if (this.hasEnded) {
      return;
    }
    this.hasEnded = true;
    this.makeReason = makeReason;
    this.controller?.abort(this.reason);
    for (const cancel of this.owned) {
      cancel();
    }
    this.owned.clear();
  }

  /** A scope that ends with this one, and with any of the others. */
  child(...others: readonly Parent[]): Scope {
    return new Scope(this.runtime, [...others, this]);
  }

  /** Runs `work`, and then ends the scope. */
  async run<Result>(work: (scope: Scope) => Promise<Result>): Promise<Result> {
    try {
      return await work(this);
    } finally {
      this.end();
    }
  }

  /** Calls `cancel` when the scope ends, or at once if it has. @returns A function that calls it earlier. */
  own(cancel: Cancel): Cancel {
    if (this.hasEnded) {
      cancel();
      return cancel;
    }
    this.owned.add(cancel);
    return () => {
      this.owned.delete(cancel);
      cancel();
    };
  }

  /** Calls `callback` when the scope ends, or at once if it has. @returns A function that unsubscribes. */
  onEnd(callback: () => void): Cancel {
    this.own(callback);
    return () => this.owned.delete(callback);
  }

  /** See {@link Runtime.setTimer}. */
  setTimer(callback: () => void, ms: number): Cancel {
    return this.schedule((fire) => this.runtime.setTimer(fire, ms), callback);
  }

  /** See {@link Runtime.setAlarm}. */
  setAlarm(callback: () => void, atMs: number): Cancel {
    return this.schedule((fire) => this.runtime.setAlarm(fire, atMs), callback);
  }

  /**
   * Waits for an event.
   *
   * @param listen - Subscribes to the event, which must not occur before it returns. Its subscription is cancelled however the wait ends.
   * @throws The reason of the signal or of the scope, whichever ends first.
   */
  wait<Result>(listen: (resolve: (result: Result) => void) => Cancel, signal?: Signal): Promise<Result> {
    return new Promise((resolve, reject) => {
      signal?.throwIfAborted();
      this.throwIfAborted();
      const cancels: Cancel[] = [];
      const settle = (outcome: () => void): void => {
        cancels.forEach((cancel) => {
          cancel();
        });
        outcome();
      };
      const fail = (source: Signal) => (): void => {
        settle(reject.bind(null, source.reason));
      };
      if (signal !== undefined) {
        cancels.push(onAbort(signal, fail(signal)));
      }
      cancels.push(this.onEnd(fail(this)));
      cancels.push(
        listen((result) => {
          settle(resolve.bind(null, result));
        }),
      );
    });
  }

  /** @throws As {@link wait}. */
  async sleep(ms: number, signal?: Signal): Promise<void> {
    await this.wait<undefined>((resolve) => this.runtime.setTimer(resolve.bind(null, undefined), ms), signal);
  }

  /** Sleeps, but only until the scope ends. @returns Whether it is still open. */
  async pause(ms: number): Promise<boolean> {
    await this.sleep(ms).catch(() => undefined);
    return !this.isEnded;
  }

  /** Whether `work` resolves or rejects within `ms`. @throws As {@link wait}. */
  settlesWithin(work: Promise<unknown>, ms: number, signal?: Signal): Promise<boolean> {
    const settled = Promise.allSettled([work]);
    return this.wait((resolve) => {
      void settled.then(resolve.bind(null, true));
      return ms === Infinity ? () => undefined : this.runtime.setTimer(resolve.bind(null, false), ms);
    }, signal);
  }

  private schedule(start: (fire: () => void) => Cancel, callback: () => void): Cancel {
    const cancel = this.own(
      start(() => {
        cancel();
        callback();
      }),
    );
    return cancel;
  }
}
