import type { Random } from '../../../../src/shared/lib/random.js';
import { exponential, pick, spread, uniform } from '../../../support/draw.js';
import type { SimCluster } from '../sim-cluster.js';
import type { SimWorld } from '../sim-world.js';
import { electionTimeoutMs } from '../sim-world.js';

/** Election timeouts between two shifts, on average. */
const meanTimeouts = 10;

/** Monotonic clocks that jump ahead, as after a suspension of the machine, or stand still for a while. */
export class ClockShifts {
  private isHealed = false;

  constructor(
    private readonly world: SimWorld,
    private readonly cluster: SimCluster,
  ) {}

  start(): void {
    const { leases } = this.world.random;
    const random = leases.fork();
    const timeoutMs = electionTimeoutMs(this.world.parameters);
    const shiftLater = (): void => {
      this.world.timeline.after(exponential(random, meanTimeouts * timeoutMs), () => {
        if (this.isHealed) {
          return;
        }
        const { running } = this.cluster;
        if (running.length > 0) {
          const { nodeId, clock } = pick(random, running);
          const byMs = this.drawTimeouts(random) * timeoutMs;
          clock.shift(byMs);
          this.world.coverage.add(byMs > 0 ? 'clockJump' : 'clockStill');
          this.world.trace.note({
            atMs: this.world.timeline.nowMs,
            node: nodeId,
            what: 'shifts',
            detail: Math.round(byMs),
          });
        }
        shiftLater();
      });
    };
    shiftLater();
  }

  heal(): void {
    this.isHealed = true;
  }

  /** Negative: the clock stands still. */
  private drawTimeouts(random: Random): number {
    const { isExtreme, jumpTimeoutsMax, stillTimeoutsMax } = this.world.parameters.severity;
    if (!isExtreme) {
      return uniform(random, { from: -stillTimeoutsMax, until: jumpTimeoutsMax });
    }
    return random.chance(0.5)
      ? spread(random, { from: 1, to: jumpTimeoutsMax })
      : -spread(random, { from: 1, to: stillTimeoutsMax });
  }
}
