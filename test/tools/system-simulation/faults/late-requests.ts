import { connect } from 'node:net';
import { retentionMarginMs } from '../../../../src/shared/protocol/retries.js';
import { httpPort } from '../cluster/machine.js';
import type { Machine } from '../cluster/machine.js';
import type { Exchange } from '../traffic/exchange.js';
import { duplicateHeader, idHeader } from '../traffic/traffic.js';
import type { World } from '../world.js';
import { delayMsMax } from './request-faults.js';
import type { Departure } from './request-faults.js';

/** The longest retention that a node grants by default. */
const nodeRetentionMs = 600_000;

/** Longer than an attempt, because the retention can begin with the retry. */
const limitDistanceMsMax = 8000;

/** The requests that a proxy delays or repeats. They outlive their connection, their program, their node and their cluster. */
export class LateRequests {
  /** When the last one arrives. */
  lastArrivalMs = 0;

  constructor(private readonly world: World) {}

  delay({ exchange, endpoint, bytes }: Departure): void {
    const ms = this.draw(exchange, 100);
    if (ms <= delayMsMax) {
      endpoint.outbound.delay(ms);
    } else {
      // The node would have closed this connection by then.
      endpoint.outbound.isSilent = true;
      this.sendLater(bytes, ms);
    }
  }

  duplicate({ exchange, bytes }: Departure): void {
    const marked = bytes.toString('latin1').replace('\r\n', `\r\n${duplicateHeader}: 1\r\n`);
    this.sendLater(Buffer.from(marked, 'latin1'), this.draw(exchange, 1));
  }

  /** Counts a late write, whichever fault has delayed it. */
  onArrival(exchange: Exchange, { id }: Machine): void {
    const { clock, ledger, phase, report } = this.world;
    const { request, sentMs } = exchange;
    const [delayMs, retentionMs] = [clock.nowMs - sentMs, retentionMsOf(exchange)];
    if (delayMs <= retentionMs - retentionMarginMs || !('idempotency-retention' in request.headers)) {
      return;
    }
    report.trace(`${request.headers[idHeader] ?? ''} reaches ${id} after ${delayMs} ms`);
    const met = [
      ['arrivalAfterTimeout', true],
      ['arrivalAfterRetention', delayMs > retentionMs],
      ['arrivalAfterTenMinutes', delayMs > nodeRetentionMs],
      ['arrivalAfterExit', phase === 'idle'],
      ['arrivalInLaterEpoch', (ledger.epochs.at(-2)?.endedMs ?? 0) > sentMs],
    ] as const;
    for (const [situation] of met.filter(([, isMet]) => isMet)) {
      report.count(situation);
    }
  }

  private sendLater(bytes: Buffer, ms: number): void {
    const { clock, dice, deployment } = this.world;
    this.lastArrivalMs = Math.max(this.lastArrivalMs, clock.nowMs + ms);
    clock.after(ms, () => {
      const socket = connect(httpPort, dice.pick(deployment.wanted).host).on('error', () => undefined);
      socket.resume().write(bytes);
      clock.after(delayMsMax, () => socket.destroy());
    });
  }

  /** Half of the delays lie just below or above a time limit. */
  private draw(exchange: Exchange, delayMsMin: number): number {
    const { dice, durations } = this.world;
    if (dice.chance(0.5)) {
      return dice.chance(0.75) ? dice.scale(delayMsMin, delayMsMax) : dice.scale(delayMsMax, durations.horizonMs);
    }
    const retentionMs = retentionMsOf(exchange);
    const timeoutMs = retentionMs - retentionMarginMs;
    const limitMs = dice.pick([timeoutMs, timeoutMs + 1000, retentionMs, retentionMs, nodeRetentionMs]);
    const distanceMs = dice.pick([-1, 1]) * dice.scale(10, limitDistanceMsMax);
    return Math.max(delayMsMin, Math.min(limitMs, durations.horizonMs) + distanceMs);
  }
}

function retentionMsOf({ request }: Exchange): number {
  return 1000 * parseInt(request.headers['idempotency-retention'] ?? '45');
}
