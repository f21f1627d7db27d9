import { Floors } from '../checks/floors.js';
import type { Finding } from '../workload/observation.js';
import { lockTtlMs } from './counter.js';
import type { Holding } from './holders.js';
import type { Granted } from './worker-messages.js';

/** How much later than the time of its lease a lost lock has its next holder at most, in milliseconds. */
const freedWithinMs = 3000;
const perTermMs = 1000;

interface Period {
  readonly from: number;
  readonly until: number;
}

/** What is known of the time of a run, in milliseconds. */
export interface Course {
  /** When the lease of a holder may have been renewed last before `until`; 0: never. */
  renewedMs(holding: Holding, until: number): number;
  /** For how long there was a leader. */
  ledMs(period: Period): number;
  /** How many terms began. */
  termsBegun(period: Period): number;
}

/** How a lock came from one holder to the next. */
export interface Handover {
  readonly from: Holding;
  readonly to: Holding;
  /** Since the last sign of the holder, not counting time without a leader, in milliseconds. */
  readonly afterMs: number;
  readonly limitMs: number;
}

export function handoversOf(holdings: readonly Holding[], course: Course): Handover[] {
  return holdings.slice(1).flatMap((to, number) => {
    const from = holdings[number];
    if (from === undefined) {
      return [];
    }
    const period = { from: Math.max(from.atMs, course.renewedMs(from, to.atMs)), until: to.atMs };
    const limitMs = lockTtlMs + freedWithinMs + perTermMs * course.termsBegun(period);
    return [{ from, to, afterMs: period.from < period.until ? course.ledMs(period) : 0, limitMs }];
  });
}

/** A lock whose holder is silent goes on to the next one in time. */
export function checkHandovers(handovers: readonly Handover[]): Finding[] {
  return handovers
    .filter(({ afterMs, limitMs }) => afterMs > limitMs)
    .map(({ from, to, afterMs, limitMs }) => {
      const text = `${Math.round(afterMs)} ms passed from the last sign of ${from.turn} (fence ${from.fence}) to ${to.turn} (fence ${to.fence}): ${limitMs} ms at most`;
      return { check: 'time without a holder', text };
    });
}

/** Whoever asks after a fence was seen gets a larger one, and no two requests get the same. */
export function checkFences(granted: readonly Granted[], holdings: readonly Holding[]): Finding[] {
  const floors = new Floors(granted.map(({ fence, answeredMs }) => ({ revision: fence, end: answeredMs })));
  const turns = new Map(holdings.map(({ fence, turn }) => [fence, turn]));
  return granted.flatMap(({ turn, fence, sentMs }) => {
    const seen = floors.before(sentMs);
    const holder = turns.get(fence);
    const faults = [
      fence > seen ? null : `${turn} got fence ${fence} after ${seen} was seen`,
      holder === turn ? null : `${turn} got fence ${fence}, which is that of ${holder ?? 'nobody'}`,
    ];
    return faults.filter((text) => text !== null).map((text) => ({ check: 'fences', text }));
  });
}
