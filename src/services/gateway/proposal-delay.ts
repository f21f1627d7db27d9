import { bulkCostMax } from '../../lib/write-cost.js';

/** A command of up to this many bytes is proposed at once. */
export const promptBytesMax = 512 * 1024;

const delayMsMin = 2;
const wideDelay = { msPerBulkCostMax: 60, msMax: 750, timeoutPartMax: 1 / 7 } as const;

interface LargeCommand {
  /** The `writeCost` of a put; 0 for other commands. */
  readonly putCost: number;
  readonly timeoutMs: number;
  readonly memberCount: number;
}

/**
 * Preparing a large command blocks the node, and the small writes that arrive meanwhile should enter the log first. A wide put waits
 * longer, because other members may be blocked by the same burst (ADR 29).
 */
export function proposalDelayMs({ putCost, timeoutMs, memberCount }: LargeCommand): number {
  const wideMs = memberCount > 1 ? Math.floor(putCost / bulkCostMax) * wideDelay.msPerBulkCostMax : 0;
  return delayMsMin + Math.min(wideMs, wideDelay.msMax, timeoutMs * wideDelay.timeoutPartMax);
}
