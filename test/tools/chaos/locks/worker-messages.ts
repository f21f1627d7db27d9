import type { Finding, Observation } from '../workload/observation.js';

/** What a worker is started with. */
export interface WorkerPlan {
  /** No other start of a worker has it. */
  readonly name: string;
  readonly seed: number;
  /** Where it reaches each node. */
  readonly nodes: readonly { readonly id: string; readonly port: number }[];
}

/**
 * What a worker tells the run. All times are of the clock that the processes of a machine share.
 *
 * - `begun`: a write is about to be sent. `observed`: something has ended, and with it the write that was begun with `id`.
 * - `granted`: a request for the lock got it.
 * - `renewal`: a request that may renew the lease of `turn` is sent, has renewed it, was refused, or is given up.
 */
export type WorkerMessage =
  | { readonly kind: 'begun'; readonly id: number; readonly observation: Observation }
  | { readonly kind: 'observed'; readonly id: number | null; readonly observation: Observation }
  | { readonly kind: 'found'; readonly finding: Finding }
  | { readonly kind: 'note'; readonly name: string }
  | ({ readonly kind: 'granted' } & Granted)
  | { readonly kind: 'renewal'; readonly turn: string; readonly state: RenewalState; readonly atMs: number };

export type RenewalState = 'sent' | 'renewed' | 'refused' | 'givenUp';

/** A lock as a worker got it. */
export interface Granted {
  readonly turn: string;
  readonly fence: number;
  readonly sentMs: number;
  readonly answeredMs: number;
}

/** Readings of the two clocks that are compared: a process may lose the processor between them. */
const readings = 50;

/** What `performance.now()` of this process lacks of the clock that the processes of a machine share, in milliseconds. */
export function sharedClockOffsetMs(): number {
  let offsetMs = Infinity;
  for (let count = 0; count < readings; count += 1) {
    const ownMs = performance.now();
    offsetMs = Math.min(offsetMs, Number(process.hrtime.bigint()) / 1e6 - ownMs);
  }
  return offsetMs;
}

export function shifted(observation: Observation, byMs: number): Observation {
  const { operation } = observation;
  const { start, end } = operation;
  return {
    ...observation,
    operation: { ...operation, start: start + byMs, end: end === null ? null : end + byMs },
  };
}
