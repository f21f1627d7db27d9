/** The ways in which an application runs work under a lock. */
export const usages = ['lock()', 'elect()', '@WithLock', 'nested @WithLock', 'oncePer'] as const;
export type Usage = (typeof usages)[number];

/** What an application tells the run. All times are of `nowMs`. */
export type Report = Work | PeriodicCall | Resignation | { readonly kind: 'note'; readonly name: string };

/** One piece of work under a lock. */
export interface Work {
  readonly kind: 'work';
  readonly app: string;
  readonly usage: Usage;
  readonly lock: string;
  readonly fence: number;
  readonly startMs: number;
  /** The last moment at which it ran and had certainly not been told to stop; null: there was none. */
  readonly trustedUntilMs: number | null;
  readonly endMs: number;
  readonly wasTold: boolean;
}

/** One call of the `oncePer` job. Every application calls it at the start of each period. */
export interface PeriodicCall {
  readonly kind: 'call';
  readonly app: string;
  /** Read just before the call, and as soon as it has returned its promise: a process can stall between the two. */
  readonly calledMs: readonly [earliest: number, latest: number];
  /** When the body began; null: it did not. */
  readonly ranMs: number | null;
  readonly endMs: number;
  readonly isResolved: boolean;
}

/** `elect()` has settled although nobody asked it to. */
export interface Resignation {
  readonly kind: 'resignation';
  readonly app: string;
  readonly reason: string;
  readonly hasLed: boolean;
  /** How long it stood at least. Time in which the process stalled does not count. */
  readonly stoodMs: number;
}
