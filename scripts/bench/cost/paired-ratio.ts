import { mean } from '../figures.js';

/** Neighboring samples share their noise, so the error is estimated from this many consecutive parts of a run. */
export const PARTS = 5;

export interface Estimate {
  readonly ratio: number;
  /** Twice the standard error within this run. It omits what differs between two starts of a process, such as the compiled code. */
  readonly error: number;
}

/** Compares samples that were taken in pairs, so that a change in the machine's speed cancels out. It needs {@link PARTS} pairs. */
export function pairedRatio(ours: readonly number[], theirs: readonly number[]): Estimate {
  const ratios = ours.map((sample, index) => sample / (theirs[index] ?? NaN));
  const startOf = (part: number): number => Math.floor((part * ratios.length) / PARTS);
  const parts = Array.from({ length: PARTS }, (_, part) =>
    interquartileMean(ratios.slice(startOf(part), startOf(part + 1))),
  );
  const variance = mean(parts.map((part) => (part - mean(parts)) ** 2));
  return { ratio: interquartileMean(ratios), error: 2 * Math.sqrt(variance / (PARTS - 1)) };
}

/** The mean of the middle half, which omits samples with a snapshot or a full garbage collection. */
export function interquartileMean(values: readonly number[]): number {
  const quarter = Math.floor(values.length / 4);
  return mean(values.toSorted((a, b) => a - b).slice(quarter, values.length - quarter));
}
