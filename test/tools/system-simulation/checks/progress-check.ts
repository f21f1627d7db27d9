import type { Change } from '../../../../src/shared/protocol/answers.js';
import type { Program } from '../program/program.js';
import type { World } from '../world.js';
import { servicePrefix } from './discovery-check.js';
import { dataPrefix } from './watch-check.js';

/** In virtual time, as docs/reference/guarantees.md states them. */
export const boundsMs = {
  call: 6000,
  staleView: 8000,
  view: 12_000,
  handover: 15_000,
  expiry: 6000,
  hiddenCall: 15_000,
  hiddenHandover: 30_000,
};

export type Bound = keyof typeof boundsMs;

/** They apply instead while probes cannot detect the fault. */
const hiddenBounds: Partial<Record<Bound, Bound>> = { call: 'hiddenCall', handover: 'hiddenHandover' };

/** Each write adds one to a key with this prefix, so the sum of the values in a view is the number of writes that it has seen. */
export const pulsePrefix = `${dataPrefix}pulse/`;

/** Each of these keys is written once. */
export const expiring = { prefix: `${dataPrefix}expiring/`, ttlMs: 3000 };

interface Wait {
  readonly bound: Bound;
  readonly what: string;
  /** Whether it depends on a client behind the load balancer. */
  readonly isBalanced?: boolean;
  /** When it began. Undefined while there is nothing to wait for. */
  readonly sinceMs: () => number | undefined;
}

/** Limits how long the programs of the workload `failover` wait. A majority is healthy throughout, so nothing excuses a delay. */
export class ProgressCheck {
  /** When the present fault began. Infinity between faults. */
  faultSinceMs = Infinity;
  /** Until when a request can be stuck although probes succeed, by the way in which its client reaches the nodes. */
  readonly hiddenUntilMs = { direct: -Infinity, balanced: -Infinity };
  private readonly waits = new Set<Wait>();
  private readonly pulsesMs: number[] = [];
  private readonly expiries = new Map<string, () => void>();

  constructor(private readonly world: World) {}

  /** @returns A function that ends the wait. */
  begin(
    bound: 'call' | 'handover' | 'expiry',
    what: string,
    { sinceMs = this.world.clock.nowMs, isBalanced = false } = {},
  ): () => void {
    const wait = { bound, what, isBalanced, sinceMs: () => sinceMs };
    this.waits.add(wait);
    return () => {
      this.measure(wait);
      this.waits.delete(wait);
      this.world.report.trace(`${bound}: ${what} took ${this.world.clock.nowMs - sinceMs} ms`);
      if (sinceMs > this.faultSinceMs) {
        this.world.report.count(`${bound}DuringFault`);
      }
    };
  }

  /** Requires that a call succeeds in time. @throws What `send` throws. */
  async call<Result>({ isBalanced }: Program, what: string, send: () => Promise<Result>): Promise<Result> {
    const end = this.begin('call', what, { isBalanced });
    try {
      return await send();
    } catch (error) {
      this.fail(`${what} failed with ${String(error)}`);
      throw error;
    } finally {
      end();
    }
  }

  /** Requires that a view of {@link pulsePrefix} gets each write in time, and does not report `active` for long without it. */
  follow(what: string, values: () => unknown[], isActive: () => boolean): void {
    const sinceMs = (): number | undefined =>
      this.pulsesMs[values().reduce<number>((sum, each) => sum + Number(each), 0)];
    this.waits.add({ bound: 'view', what, sinceMs });
    this.waits.add({ bound: 'staleView', what, sinceMs: () => (isActive() ? sinceMs() : undefined) });
  }

  onChange(change: Change): void {
    const { clock, workload } = this.world;
    const { key } = change;
    if (key.startsWith(pulsePrefix)) {
      this.pulsesMs.push(clock.nowMs);
    } else if (key.startsWith(expiring.prefix) && change.type === 'put') {
      this.expiries.set(key, this.begin('expiry', key, { sinceMs: clock.nowMs + expiring.ttlMs }));
    } else if (key.startsWith(expiring.prefix)) {
      this.expiries.get(key)?.();
    } else if (workload === 'failover' && key.startsWith(servicePrefix) && change.type === 'delete') {
      this.fail(`the registration ${key} is ${change.reason}`);
    }
  }

  findOverdue(): void {
    this.waits.forEach(this.measure.bind(this));
  }

  /** Has no effect once the programs exit, which ends their calls, locks and registrations. */
  fail(message: string): void {
    if (this.world.runningPrograms.length === this.world.programs.length) {
      this.world.report.violate('progress', message);
    }
  }

  private measure(wait: Wait): void {
    const { clock, report } = this.world;
    const sinceMs = wait.sinceMs() ?? clock.nowMs;
    const waitedMs = clock.nowMs - sinceMs;
    const isHidden = sinceMs <= this.hiddenUntilMs[wait.isBalanced === true ? 'balanced' : 'direct'];
    const bound = isHidden ? (hiddenBounds[wait.bound] ?? wait.bound) : wait.bound;
    report.longestMs[bound] = Math.max(report.longestMs[bound] ?? 0, waitedMs);
    if (waitedMs > boundsMs[bound]) {
      this.fail(`${wait.what} exceeds the bound ${bound} of ${boundsMs[bound]} ms`);
    }
  }
}
