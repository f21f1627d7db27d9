import { median, medians } from '../figures.js';
import type { Table } from '../figures.js';
import type { Block } from '../load/block.js';

/** One block for each round, by workload and then by system. The first system is the one that is compared with the others. */
export type Comparison = Readonly<Record<string, Readonly<Record<string, readonly Block[]>>>>;

/** A table for each workload: medians, and the first system divided by each other one. */
export function comparisonTables(comparison: Comparison): Record<string, Table> {
  return Object.fromEntries(Object.entries(comparison).map(([workload, systems]) => [workload, tableOf(systems)]));
}

function tableOf(systems: Comparison[string]): Table {
  const [ours = []] = Object.values(systems);
  const rows = Object.entries(systems).map(([name, blocks], place) => {
    const ratios = {
      'our rate (range)': ratioOf(ours, blocks, 'perSecond'),
      'our CPU (range)': ratioOf(ours, blocks, 'cpuUs'),
    };
    return [name, { ...medians(blocks), ...(place === 0 ? {} : ratios) }] as const;
  });
  return Object.fromEntries(rows);
}

/** Blocks are divided within each round, so that a change of the machine between rounds cancels out. */
function ratioOf(ours: readonly Block[], theirs: readonly Block[], figure: keyof Block): string {
  const ratios = ours.map((block, round) => block[figure] / (theirs[round]?.[figure] ?? NaN));
  const range = `${Math.min(...ratios).toFixed(2)}-${Math.max(...ratios).toFixed(2)}`;
  return ratios.some(Number.isNaN) ? '' : `${median(ratios).toFixed(2)}x (${range})`;
}
