import { clockSkewMsMax, describeSkew } from '../../shared/protocol/clock-skew.js';
import type { Warning } from '../../shared/protocol/cluster.js';

export interface MemberClock {
  readonly member: string;
  /** How far its wall clock is ahead of this node's. */
  readonly aheadMs: number;
}

/** Names each member whose clock does not agree with a majority, so the result is the same on the node with the wrong clock. */
export function clockWarnings(clocks: readonly MemberClock[]): Warning[] {
  return clocks.flatMap(({ member, aheadMs }) => {
    const differing = clocks
      .filter((other) => Math.abs(aheadMs - other.aheadMs) > clockSkewMsMax)
      .sort((left, right) => left.aheadMs - right.aheadMs);
    const median = differing[Math.floor(differing.length / 2)];
    if (median === undefined || 2 * differing.length < clocks.length) {
      return [];
    }
    const detail = `its clock is ${describeSkew(aheadMs - median.aheadMs)} that of ${median.member}, so it may misjudge the validity of tokens and certificates. Synchronize the clocks`;
    return [{ code: 'CLOCK_SKEW', member, detail }];
  });
}
