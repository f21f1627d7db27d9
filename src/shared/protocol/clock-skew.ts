/** Clocks that differ by more are reported. The chart's alert `RaftdbClockSkew` has the same threshold. */
export const clockSkewMsMax = 30_000;

/** Such as `90 s ahead of`. */
export function describeSkew(aheadMs: number): string {
  return `${Math.round(Math.abs(aheadMs) / 1000)} s ${aheadMs > 0 ? 'ahead of' : 'behind'}`;
}
