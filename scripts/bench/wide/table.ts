import { median, rateRatio } from '../figures.js';
import type { Table } from '../figures.js';
import type { Timing } from './turns.js';

const FAILURE_LENGTH_MAX = 200;

/** A way and its reference in one build. A build that lacks the feature has no `way`. */
interface Pair {
  readonly build: string;
  readonly way: Timing | undefined;
  readonly reference: Timing | undefined;
}

export interface MeasuredRow {
  readonly name: string;
  readonly reference: string;
  /** This build comes first. */
  readonly pairs: readonly Pair[];
  readonly etcd: Timing | undefined;
}

/** Failed rows come first and have no figures. The others follow from the lowest ratio to the highest. */
export function wideTable(rows: readonly MeasuredRow[]): Table {
  const sound = rows
    .filter((row) => !hasFailed(row))
    .map((row) => [row.name, figuresOf(row)] as const)
    .toSorted(([, left], [, right]) => left.ratio - right.ratio);
  const failed = rows.filter(hasFailed).map((row) => [row.name, { ratio: 'FAILED' }] as const);
  return Object.fromEntries<object>([...failed, ...sound]);
}

export function hasFailed(row: MeasuredRow): boolean {
  return failureOf(row) !== undefined;
}

export function failureOf({ pairs, reference, etcd }: MeasuredRow): string | undefined {
  const timings = [
    ['etcd', etcd] as const,
    ...pairs.flatMap((pair) => [
      [pair.build, pair.way] as const,
      [`${pair.build}, ${reference}`, pair.reference] as const,
    ]),
  ];
  const [who, timing] = timings.find(([, each]) => each?.failure !== undefined) ?? [];
  return timing && `${who}: ${timing.failure}`.replaceAll(/\s+/g, ' ').slice(0, FAILURE_LENGTH_MAX);
}

function figuresOf({
  reference,
  pairs: [ours, ...others],
  etcd,
}: MeasuredRow): Record<string, unknown> & { ratio: number } {
  return {
    ratio: speedRatio(ours?.way, ours?.reference),
    ms: millisecondsOf(ours?.way),
    reference,
    'its ms': millisecondsOf(ours?.reference),
    'to etcd': speedRatio(ours?.way, etcd),
    ...Object.fromEntries(others.flatMap((other) => Object.entries(besideOther(ours?.way, other)))),
  };
}

function besideOther(ours: Timing | undefined, { build, way, reference }: Pair): Record<string, number | string> {
  if (ours === undefined || way === undefined) {
    return { [`ratio of ${build}`]: '-', [`to ${build}`]: '-' };
  }
  const ratios = ours.turns.map((turn, round) => rateRatio([turn], way.turns.slice(round)));
  return {
    [`ratio of ${build}`]: speedRatio(way, reference),
    [`to ${build}`]: `${speedRatio(ours, way).toFixed(2)} (${Math.min(...ratios).toFixed(2)}-${Math.max(...ratios).toFixed(2)})`,
  };
}

/** NaN if either was not measured. */
function speedRatio(timing: Timing | undefined, reference: Timing | undefined): number {
  return rateRatio(timing?.turns ?? [], reference?.turns ?? []);
}

/** As text, because the table would round the time of a call under load to two places. */
function millisecondsOf(timing: Timing | undefined): string {
  const ms = median(timing?.turns.map(({ perSecond }) => 1000 / perSecond) ?? []);
  return ms >= 100 ? ms.toFixed(0) : ms.toPrecision(3);
}
