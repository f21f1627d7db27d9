/** Rows by name. Each row is an object of figures whose names end with their units. */
export type Table = Readonly<Record<string, object>>;

/** Of responses of the same kind. */
export interface Latencies {
  readonly count: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
}

export function latenciesOf(milliseconds: readonly number[]): Latencies {
  const sorted = Float64Array.from(milliseconds).sort();
  return { count: sorted.length, p50Ms: percentile(sorted, 50), p99Ms: percentile(sorted, 99) };
}

/** The value below which `percent` of the sorted values lie; NaN where there are none. */
export function percentile(sorted: ArrayLike<number>, percent: number): number {
  return sorted[Math.min(sorted.length - 1, Math.floor((sorted.length * percent) / 100))] ?? NaN;
}

/** NaN where there are no values. */
export function median(values: readonly number[]): number {
  const sorted = [...values].sort((left, right) => left - right);
  const [low, high] = [sorted[Math.floor((sorted.length - 1) / 2)], sorted[Math.floor(sorted.length / 2)]];
  return low === undefined || high === undefined ? NaN : (low + high) / 2;
}

export function mean(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / values.length;
}

/** Each figure's median over some runs. */
export function medians<Figure extends string>(
  runs: readonly Readonly<Record<Figure, number>>[],
): Record<Figure, number> {
  const names = Object.keys(runs[0] ?? {}) as Figure[];
  return Object.fromEntries(names.map((name) => [name, median(runs.map((run) => run[name]))])) as Record<
    Figure,
    number
  >;
}

type Rates = readonly { readonly perSecond: number }[];

/** The median of the ratios within each round, since the speed of the machine drifts. */
export function rateRatio(rounds: Rates, baseline: Rates): number {
  return median(rounds.map(({ perSecond }, round) => perSecond / (baseline[round]?.perSecond ?? NaN)));
}

/** Lines of a table. The cells of unknown figures are empty. */
export function tableLines(heading: string, table: Table): string[] {
  const columns = [...new Set(Object.values(table).flatMap((figures) => Object.keys(figures)))];
  const rows = [
    [heading, ...columns],
    ...Object.entries(table).map(([name, figures]) => [
      name,
      ...columns.map((column) => cell((figures as Record<string, unknown>)[column])),
    ]),
  ];
  const widths = [heading, ...columns].map((_, column) => Math.max(...rows.map((row) => row[column]?.length ?? 0)));
  return rows.map((row) =>
    row
      .map((text, column) => (column === 0 ? text.padEnd(widths[0] ?? 0) : text.padStart(widths[column] ?? 0)))
      .join('  '),
  );
}

/** Text as it is; of a number three significant digits, and all digits before the point. */
function cell(figure: unknown): string {
  if (typeof figure !== 'number') {
    return typeof figure === 'string' ? figure : '';
  }
  const digits = Number.isInteger(figure) || figure >= 100 ? 0 : figure >= 10 ? 1 : 2;
  return Number.isNaN(figure) ? '' : figure.toFixed(digits);
}

/** One figure divided by another one of the same run, and what it should be. */
export interface Goal {
  readonly name: string;
  readonly ratio: number;
  /** `ratio` is at least or at most it. */
  readonly bound: number;
  readonly kind: 'atLeast' | 'atMost';
}

export function atLeast(bound: number, name: string, ratio: number): Goal {
  return { name, ratio, bound, kind: 'atLeast' };
}

export function atMost(bound: number, name: string, ratio: number): Goal {
  return { name, ratio, bound, kind: 'atMost' };
}

/** Goals as a table; those whose figures were not measured are left out. */
export function goalLines(goals: readonly Goal[]): string[] {
  const rows = goals
    .filter(({ ratio }) => !Number.isNaN(ratio))
    .map(({ name, ratio, bound, kind }) => {
      const isReached = kind === 'atLeast' ? ratio >= bound : ratio <= bound;
      const goal = `${kind === 'atLeast' ? '>=' : '<='} ${bound}x`;
      return [name, { reached: isReached ? 'yes' : 'NO', ratio: `${ratio.toFixed(2)}x`, goal }] as const;
    });
  return tableLines('raftdb divided by', Object.fromEntries(rows));
}
