import { mean, medians } from '../figures.js';
import type { Table } from '../figures.js';
import type { Block } from '../load/block.js';

/** One block for each round, by workload and then by system. The first system is the one that is compared with the others. */
export type Comparison = Readonly<Record<string, Readonly<Record<string, readonly Block[]>>>>;

type Rounds<Figure extends string> = readonly Readonly<Record<NoInfer<Figure>, number>>[];

/** A table for each workload: the mean rate, so that snapshots count, other figures as medians, and the first system divided by each other one. */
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
    return [
      name,
      { ...medians(blocks), perSecond: meanOf(blocks, 'perSecond'), ...(place === 0 ? {} : ratios) },
    ] as const;
  });
  return Object.fromEntries(rows);
}

/** The ratio of the means, and the range of the ratios within each round. */
export function ratioOf<Figure extends string>(ours: Rounds<Figure>, theirs: Rounds<Figure>, figure: Figure): string {
  const ratios = ours.map((block, round) => block[figure] / (theirs[round]?.[figure] ?? NaN));
  const range = `${Math.min(...ratios).toFixed(2)}-${Math.max(...ratios).toFixed(2)}`;
  return ratios.some(Number.isNaN) ? '' : `${(meanOf(ours, figure) / meanOf(theirs, figure)).toFixed(2)}x (${range})`;
}

function meanOf<Figure extends string>(blocks: Rounds<Figure>, figure: Figure): number {
  return mean(blocks.map((block) => block[figure]));
}
