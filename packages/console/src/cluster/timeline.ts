import { quantileMs } from './scrape.js';
import type { Scrape } from './scrape.js';

const measures = ['writes', 'requests', 'failures', 'writeP50', 'writeP99', 'syncP50', 'syncP99'] as const;

export type Measure = (typeof measures)[number];

/** Rates per second and latencies in milliseconds. What is missing or null is a gap in the plot. */
export type Point = { readonly timeMs: number } & Partial<Record<Measure, number | null>>;

/** The measurements of one node since the page was opened. */
export interface Timeline {
  readonly last: Scrape;
  readonly lastMs: number;
  readonly points: readonly Point[];
}

export const pointsMax = 600;

/** A change of view scrapes out of turn, and a rate over a few milliseconds would be a false peak. */
const stepMsMin = 1000;

/** After a longer silence, an average would hide what happened. */
const gapMsMin = 30_000;

/** A restore or a recovery raises the revision faster than writes can. */
const writesPerSecondMax = 1_000_000;

export function extend(timeline: Timeline | undefined, scrape: Scrape, timeMs: number): Timeline {
  if (timeline !== undefined && Math.abs(timeMs - timeline.lastMs) < stepMsMin) {
    return timeline;
  }
  const earlier = timeline?.points.filter((point) => point.timeMs < timeMs) ?? [];
  const points = [...earlier, timeline === undefined ? { timeMs } : pointAfter(timeline, scrape, timeMs)];
  return { last: scrape, lastMs: timeMs, points: points.length > pointsMax ? thinned(points, timeMs) : points };
}

function pointAfter({ last, lastMs }: Timeline, scrape: Scrape, timeMs: number): Point {
  const elapsedMs = timeMs - lastMs;
  const rate = (name: 'revision' | 'requests' | 'failures'): number => (1000 * (scrape[name] - last[name])) / elapsedMs;
  const hasRestarted =
    rate('requests') < 0 || rate('revision') < 0 || (scrape.syncs.get(Infinity) ?? 0) < (last.syncs.get(Infinity) ?? 0);
  if (elapsedMs <= 0 || elapsedMs >= gapMsMin || hasRestarted) {
    return { timeMs };
  }
  const writes = { before: last.writes, after: scrape.writes };
  const syncs = { before: last.syncs, after: scrape.syncs };
  return {
    timeMs,
    writes: rate('revision') > writesPerSecondMax ? null : rate('revision'),
    requests: rate('requests'),
    failures: rate('failures'),
    writeP50: quantileMs(0.5, writes),
    writeP99: quantileMs(0.99, writes),
    syncP50: quantileMs(0.5, syncs),
    syncP99: quantileMs(0.99, syncs),
  };
}

/** Merges the points of equal slices of time. It keeps their peaks, and the gaps between slices. */
function thinned(points: readonly Point[], nowMs: number): Point[] {
  const firstMs = points[0]?.timeMs ?? nowMs;
  const sliceMs = (nowMs - firstMs) / (pointsMax / 3);
  const slices = new Map<string, Point>();
  for (const point of points) {
    const slice = `${Math.floor((point.timeMs - firstMs) / sliceMs)} ${point.requests === undefined ? 'gap' : 'data'}`;
    const merged = slices.get(slice) ?? { ...point };
    for (const measure of measures) {
      if ((point[measure] ?? -1) > (merged[measure] ?? -1)) {
        merged[measure] = point[measure];
      }
    }
    slices.set(slice, merged);
  }
  return [...slices.values()];
}
