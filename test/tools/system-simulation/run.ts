import type { FaultKind } from './faults/kinds.js';

/** What the programs of a run do: see `program/tasks.ts`. */
export const workloads = ['mixed', 'single', 'bursts', 'services', 'transfers'] as const;

export type Workload = (typeof workloads)[number];

/** Everything that determines a run, besides the sources. */
export interface Run {
  readonly seed: number;
  /** The name of a bug to put into the product. */
  readonly defect?: string | undefined;
  /** Default: the seed selects one. */
  readonly workload?: Workload | undefined;
  /** The only kinds to inject. Default: the seed selects them. */
  readonly faults?: readonly FaultKind[] | undefined;
  /** Whether all faults end within two minutes. */
  readonly isShort: boolean;
}

export function workloadOf({ seed, workload }: Run): Workload {
  return workload ?? workloads[seed % workloads.length] ?? workloads[0];
}

export function replayCommand({ seed, defect, workload, faults, isShort }: Run): string {
  const flags = Object.entries({ seed, defect, workload, faults: faults?.join() })
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => `--${name} ${String(value)}`);
  return ['npm run simulate:system --', ...flags, ...(isShort ? ['--short'] : [])].join(' ');
}
