// The global timers of jsdom lack `unref`.
import * as timers from 'node:timers';
import type { NameResolver } from './name-resolver.js';

/** A running lookup delays the exit of the process. Unless DNS has proved quick, a short program therefore starts none. */
const cautionMs = 1000;

/** The pause after a round with a failed lookup doubles up to the maximum. */
const firstPauseMs = 1000;
const pauseMsMax = 10_000;

/** Looks up names ahead of need, one at a time, until all have addresses. It keeps neither the process nor its owner alive. */
export class Prefetcher {
  private state: 'idle' | 'cautious' | 'running' | 'stopped' = 'idle';
  private timer: NodeJS.Timeout | undefined;
  private pauseMs = firstPauseMs;

  constructor(
    private readonly resolver: Pick<NameResolver, 'resolve' | 'hasAddresses'>,
    private readonly names: readonly string[],
    private readonly clock: Pick<typeof timers, 'setTimeout' | 'clearTimeout'> = timers,
  ) {}

  /** Starts if a name has no addresses. Call it again whenever one may have lost them. */
  start(when: 'now' | 'soon'): void {
    if (this.state === 'idle' || (this.state === 'cautious' && when === 'now')) {
      this.pauseMs = firstPauseMs;
      this.startRound(when === 'now' ? 0 : cautionMs, when === 'now' ? 'running' : 'cautious');
    }
  }

  stop(): void {
    this.state = 'stopped';
    this.clock.clearTimeout(this.timer);
  }

  private get missingNames(): string[] {
    return this.names.filter((name) => !this.resolver.hasAddresses(name));
  }

  private startRound(afterMs: number, state: 'cautious' | 'running'): void {
    this.clock.clearTimeout(this.timer);
    this.state = this.missingNames.length === 0 ? 'idle' : state;
    if (this.state !== 'idle') {
      const self = new WeakRef(this);
      this.timer = this.clock.setTimeout(() => void self.deref()?.runRound(), afterMs).unref();
    }
  }

  private async runRound(): Promise<void> {
    const isStopped = (): boolean => this.state === 'stopped';
    this.state = 'running';
    for (const name of this.missingNames) {
      await this.resolver.resolve(name).catch(() => undefined);
      if (isStopped()) {
        return;
      }
    }
    this.startRound(this.pauseMs, 'running');
    this.pauseMs = Math.min(pauseMsMax, 2 * this.pauseMs);
  }
}
