import type { Dice } from '../kernel/dice.js';
import type { Run } from '../run.js';
import type { World } from '../world.js';

const hourMs = 3_600_000;

/** A fault shows most if it ends just before or after one of these default limits. */
const limitsMs = Object.values({
  election: 1000,
  dial: 2000,
  request: 5000,
  attempt: 6000,
  join: 10_000,
  call: 15_000,
  deadMember: 20_000,
  frame: 30_000,
  silentWatch: 40_000,
  retention: 45_000,
  idleConnection: 75_000,
  longestRetention: 600_000,
  retransmission: 925_000,
  levelRaise: hourMs,
});

const shortMsMax = 30_000;
const usualHorizonMs = 75_000;

/** Resting programs work again for so long before and after the end of a fault. */
const wakeMs = 5000;

/** Draws the lengths of faults. */
export class Durations {
  /** The longest limit in this run. A virtual hour takes as long as ten short runs, so few runs have one. */
  readonly horizonMs: number;

  constructor(
    private readonly world: World,
    dice: Dice,
    length: Run['length'],
  ) {
    const longMs = dice.pick([600_000, 600_000, 925_000, hourMs]);
    const drawnMs = dice.chance(0.1) ? longMs : usualHorizonMs;
    this.horizonMs = length === undefined ? drawnMs : { short: usualHorizonMs, long: hourMs }[length];
  }

  /** For a fault that begins now. */
  draw(dice: Dice): number {
    const { world, horizonMs } = this;
    const limitMs = dice.chance(horizonMs > usualHorizonMs ? 0.5 : 0.1)
      ? horizonMs
      : dice.pick(limitsMs.filter((each) => each <= horizonMs));
    const nearLimitMs = limitMs + dice.pick([-1, 1]) * dice.scale(10, Math.min(limitMs / 2, shortMsMax));
    const ms = dice.pick([dice.scale(5, shortMsMax), dice.scale(500, horizonMs), nearLimitMs, nearLimitMs]);
    if (ms > 600_000) {
      world.report.count('faultOverTenMinutes');
    }
    world.clock.after(ms - wakeMs, () => (world.awakeUntilMs = world.clock.nowMs + 2 * wakeMs));
    return ms;
  }
}
