import { retentionMarginMs } from '../../../../src/api/retries.js';
import type { World } from '../world.js';
import { delayMsMax } from './connection.js';
import type { ServerRequest } from './server.js';

const requestDelayMsMax = 3_600_000;

/** The longest retention that a node grants by default. */
const nodeRetentionMs = 600_000;

/** Longer than an attempt, because the retention can begin with the retry. */
const limitDistanceMsMax = 8000;

/** The delayed requests and duplicates of a run. They outlive their connection, their program and their cluster. */
export class LateRequests {
  /** When the last one arrives. */
  lastArrivalMs = 0;

  constructor(private readonly world: World) {}

  /** Draws a delay, and counts the arrival at its end. @returns The delay in milliseconds. */
  delay(request: ServerRequest, delayMsMin: number): number {
    const { world } = this;
    const { clock, cluster, report } = world;
    const retentionMs = 1000 * parseInt(request.headers['idempotency-retention'] ?? '45');
    const delayMs = Math.max(delayMsMin, this.draw(retentionMs, delayMsMin));
    this.lastArrivalMs = Math.max(this.lastArrivalMs, clock.nowMs + delayMs);
    clock.after(delayMs, () => {
      report.trace(
        `${request.method} ${request.path} ${request.headers['idempotency-key'] ?? ''} is ${delayMs} ms late`,
      );
      const met = [
        ['arrivalAfterTimeout', delayMs > retentionMs - retentionMarginMs],
        ['arrivalAfterRetention', delayMs > retentionMs],
        ['arrivalAfterTenMinutes', delayMs > nodeRetentionMs],
        ['arrivalAfterExit', world.phase === 'idle'],
        ['arrivalAfterRebuild', world.cluster !== cluster],
      ] as const;
      if (world.cluster.isReachable && 'idempotency-retention' in request.headers) {
        for (const [situation] of met.filter(([, isMet]) => isMet)) {
          report.count(situation);
        }
      }
    });
    return delayMs;
  }

  /** Half of the delays lie just below or above a time limit. */
  private draw(retentionMs: number, delayMsMin: number): number {
    const { dice } = this.world;
    if (dice.chance(0.5)) {
      return dice.chance(0.75) ? dice.scale(delayMsMin, delayMsMax) : dice.scale(delayMsMax, requestDelayMsMax);
    }
    const timeoutMs = retentionMs - retentionMarginMs;
    const limitMs = dice.pick([timeoutMs, timeoutMs + 1000, retentionMs, retentionMs, nodeRetentionMs]);
    return limitMs + dice.pick([-1, 1]) * dice.scale(10, limitDistanceMsMax);
  }
}
