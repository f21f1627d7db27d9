import type { FaultKind } from './faults/kinds.js';
import type { Slowness } from './slow-cluster.js';

/** What the programs of a run do: see `program/tasks.ts`. */
export const workloads = [
  'mixed',
  'single',
  'bursts',
  'services',
  'transfers',
  'failover',
  'jobs',
  'semaphore',
  'counters',
  'erasures',
] as const;

export type Workload = (typeof workloads)[number];

export const lengths = ['short', 'long'] as const;

/** What a node can be stopped in: see `stops/procedures.ts`. */
export const procedures = [
  'bootstrapAlone',
  'bootstrap',
  'join',
  'resume',
  'rejoin',
  'recovery',
  'storageOutage',
] as const;

export type Procedure = (typeof procedures)[number];

/** Everything that determines a run, besides the sources. */
export interface Run {
  readonly seed: number;
  /** The name of a bug to put into the product. */
  readonly defect?: string | undefined;
  /** Default: the seed selects one. */
  readonly workload?: Workload | undefined;
  /** The only kinds to inject. Default: the seed selects them. */
  readonly faults?: readonly FaultKind[] | undefined;
  /** `short`: all faults end within two minutes. `long`: many last an hour. Default: the seed decides. */
  readonly length?: (typeof lengths)[number] | undefined;
  /** Measures a slow cluster instead of injecting faults. */
  readonly slowness?: Slowness;
  /** Stops a node during this procedure instead of injecting faults. */
  readonly stop?: Procedure | undefined;
  /** The event of that node, from 1, in which it is stopped. Default: it is not stopped, and the run counts its events. */
  readonly step?: number | undefined;
}

export function workloadOf({ seed, workload }: Run): Workload {
  return workload ?? workloads[seed % workloads.length] ?? workloads[0];
}

export function replayCommand({ seed, defect, workload, faults, length, stop, step }: Run): string {
  const flags = Object.entries({ seed, defect, workload, faults: faults?.join(), length, stop, step })
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => `--${name} ${String(value)}`);
  return ['npm run simulate:system --', ...flags].join(' ');
}
