/** Smaller differences between the two clocks are rounding, in milliseconds. */
const stepMsMin = 10;

let lastOffsetMs = Date.now() - performance.now();
let totalMs = 0;

/** The clock of leases, in milliseconds. It never runs backwards, and unlike `performance.now()` it counts a suspension of the machine. */
export function leaseClockMs(): number {
  return suspendedMs() + performance.now();
}

/**
 * How far {@link leaseClockMs} is ahead of `performance.now()`. Only the wall clock shows a suspension. A wall clock that is set forward
 * looks the same and shortens leases, which is safe.
 */
export function suspendedMs(): number {
  const beforeMs = performance.now();
  const wallMs = Date.now();
  const afterMs = performance.now();
  // The process can be paused between the readings, so only a step that both of them show counts.
  if (wallMs - afterMs > lastOffsetMs + stepMsMin) {
    totalMs += wallMs - afterMs - lastOffsetMs;
    lastOffsetMs = wallMs - afterMs;
  } else if (wallMs - beforeMs < lastOffsetMs - stepMsMin) {
    lastOffsetMs = wallMs - beforeMs;
  }
  return totalMs;
}
