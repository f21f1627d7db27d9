import { mean } from '../figures.js';
import type { Table } from '../figures.js';
import { cpuFigures } from './cpu-samples.js';
import type { CpuSample } from './cpu-samples.js';
import { interquartileMean, pairedRatio } from './paired-ratio.js';

/** What one call of a workload costs in one build. */
export interface Cost {
  readonly name: string;
  readonly cpu: readonly CpuSample[];
  /** By the role of the process. */
  readonly allocatedBytes: Readonly<Record<string, number>>;
}

export function costTable(ours: Cost, theirs: Cost): Table {
  const row = (figureOf: (cost: Cost) => number, ratio = figureOf(ours) / figureOf(theirs)): object => ({
    [ours.name]: figureOf(ours),
    [theirs.name]: figureOf(theirs),
    ratio: `${ratio.toFixed(3)}x`,
  });
  const rows: Record<string, object> = {};
  for (const figure of cpuFigures) {
    const { ratio, error } = pairedRatio(samplesOf(ours, figure), samplesOf(theirs, figure));
    rows[`${figure}, µs`] = {
      ...row((cost) => interquartileMean(samplesOf(cost, figure)), ratio),
      error: `±${error.toFixed(3)}`,
    };
  }
  rows['total with outliers, µs'] = row((cost) => mean(samplesOf(cost, 'total')));
  for (const role of Object.keys(ours.allocatedBytes)) {
    rows[`${role}, kB allocated`] = row(({ allocatedBytes }) => (allocatedBytes[role] ?? NaN) / 1000);
  }
  return rows;
}

export function samplesOf({ cpu }: Cost, figure: keyof CpuSample): number[] {
  return cpu.map((sample) => sample[figure]);
}
