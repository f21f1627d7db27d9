// The global timers of jsdom lack `unref`.
import * as timers from 'node:timers';
import type { NameResolver } from './name-resolver.js';

/**
 * When the lookups begin. One that hangs delays the exit of the process, so a short program should start none.
 *
 * - `now`: the program is known to go on.
 * - `whenIdle`: as soon as it outlives its requests, and otherwise as with `later`.
 * - `later`: after {@link cautionMs}.
 */
export type Start = 'now' | 'whenIdle' | 'later';

const cautionMs = 1000;
const idleCheckMs = 50;

/** The pause after a round with a failed lookup doubles up to the maximum. */
const firstPauseMs = 1000;
const pauseMsMax = 10_000;

/** Looks up names ahead of need, one at a time, until all have addresses. It keeps neither the process nor its owner alive. */
export class Prefetcher {
  private state: 'idle' | 'waiting' | 'running' | 'stopped' = 'idle';
  private timer: NodeJS.Timeout | undefined;
  /** For how much longer a busy program delays the first round. */
  private waitMs = 0;
  private pauseMs = firstPauseMs;

  constructor(
    private readonly resolver: Pick<NameResolver, 'resolve' | 'hasAddresses'>,
    private readonly names: readonly string[],
    private readonly isIdle: () => boolean,
    private readonly clock: Pick<typeof timers, 'setTimeout' | 'clearTimeout'> = timers,
  ) {}

  /** Starts if a name has no addresses. Call it again whenever one may have lost them. */
  start(when: Start): void {
    if (this.state === 'idle' || (this.state === 'waiting' && when === 'now')) {
      this.state = 'waiting';
      this.pauseMs = firstPauseMs;
      this.waitMs = when === 'now' ? 0 : cautionMs;
      this.schedule(when === 'whenIdle' ? idleCheckMs : this.waitMs);
    }
  }

  stop(): void {
    this.state = 'stopped';
    this.clock.clearTimeout(this.timer);
  }

  private get missingNames(): string[] {
    return this.names.filter((name) => !this.resolver.hasAddresses(name));
  }

  private schedule(afterMs: number): void {
    this.clock.clearTimeout(this.timer);
    if (this.missingNames.length === 0) {
      this.state = 'idle';
      return;
    }
    const self = new WeakRef(this);
    this.waitMs -= afterMs;
    this.timer = this.clock.setTimeout(() => void self.deref()?.runRound(), afterMs).unref();
  }

  private async runRound(): Promise<void> {
    if (this.waitMs > 0 && !this.isIdle()) {
      this.schedule(idleCheckMs);
      return;
    }
    const isStopped = (): boolean => this.state === 'stopped';
    this.state = 'running';
    this.waitMs = 0;
    for (const name of this.missingNames) {
      await this.resolver.resolve(name).catch(() => undefined);
      if (isStopped()) {
        return;
      }
    }
    this.schedule(this.pauseMs);
    this.pauseMs = Math.min(pauseMsMax, 2 * this.pauseMs);
  }
}
