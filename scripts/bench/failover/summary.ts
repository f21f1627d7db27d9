import { median } from '../figures.js';
import type { Fault, Outcome } from './plan.js';

const counts = ['failedCalls', 'lostLocks', 'lostRegistrations', 'missingEvents'] as const;

type Figure = Exclude<keyof Outcome, 'errors'>;

/** Times in seconds, as the median and the worst of the runs, and counts as their sum. `>` marks a lower bound. */
export function summaryOf(runs: readonly Outcome[]): Record<string, string | number> {
  const timeOf = (pick: (values: number[]) => number, figure: Figure): string => {
    const ms = pick(runs.map((run) => run[figure]));
    const upperMs = pick(runs.map((run) => (run.missingEvents > 0 ? Infinity : run[figure])));
    return `${figure === 'latestEventMs' && upperMs > ms ? '>' : ''}${(ms / 1000).toFixed(2)}`;
  };
  const timesOf = (figure: Figure): string =>
    timeOf(median, figure) + (runs.length > 1 ? ` (${timeOf((values) => Math.max(...values), figure)})` : '');
  return {
    'slowest write': timesOf('slowestWriteMs'),
    'latest event': timesOf('latestEventMs'),
    'writable after': timesOf('writableAfterMs'),
    'failed calls': `${sumOf(runs, 'failedCalls')} of ${sumOf(runs, 'calls')}`,
    'lost locks': sumOf(runs, 'lostLocks'),
    'lost registrations': sumOf(runs, 'lostRegistrations'),
  };
}

/** The requirements that the runs of a fault have missed. */
export function missesOf(runs: readonly Outcome[], { writeMsMax, eventMsMax }: Fault): string[] {
  const checks = [
    { name: 'slowestWriteMs', value: median(runs.map((run) => run.slowestWriteMs)), limit: writeMsMax },
    { name: 'latestEventMs', value: median(runs.map((run) => run.latestEventMs)), limit: eventMsMax },
    ...counts.map((name) => ({ name, value: sumOf(runs, name), limit: 0 })),
  ];
  return checks
    .filter(({ value, limit }) => !(value <= limit))
    .map(({ name, value, limit }) => `${name} is ${Math.ceil(value)}, above ${limit}`);
}

function sumOf(runs: readonly Outcome[], figure: Figure): number {
  return runs.reduce((sum, run) => sum + run[figure], 0);
}
