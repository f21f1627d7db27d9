import type { Change, Incremented } from '../../../../src/shared/protocol/answers.js';
import type { Served } from '../traffic/traffic.js';
import type { World } from '../world.js';
import { dataPrefix } from './watch-check.js';
import { forgottenStatuses } from './write-check.js';

const sumPrefix = `${dataPrefix}sums/`;

/** Each uncertain call widens the range of its counter for good, so programs move on to a new one after this time. */
const counterMs = 4000;

/** A lower bound that is never reached, and that identifies a call in its requests. */
const idOffset = -1_000_000;

interface Call {
  readonly by: number;
  /** `uncertain` includes a call in progress. */
  outcome: 'uncertain' | 'acknowledged' | 'refused';
  /** Whether a duplicate of it may succeed unnoticed: see docs/reference/guarantees.md. */
  hasForgottenRefusal: boolean;
  isDuplicated: boolean;
  responseCount: number;
}

interface Counter {
  readonly key: string;
  /** The check ends with a later restore, recovery or rebuild, which may discard increments. */
  readonly resetMs: number;
  readonly calls: Call[];
  /** The sums that the log has and that no call has returned yet, by their revisions. */
  readonly unclaimed: Map<number, unknown>;
  value: number;
}

/** Requires that each counter lies between its acknowledged increments and those plus the uncertain ones, and that each sum is the log's. */
export class CounterCheck {
  private readonly counters = new Map<string, Counter>();
  private readonly calls: Call[] = [];

  constructor(private readonly world: World) {}

  /** Makes one increment of the current counter. @param send - Must pass all three on. @throws What it throws. */
  async track(
    by: number,
    send: (increment: { key: string; by: number; min: number }) => Promise<Incremented>,
  ): Promise<void> {
    const { client, report } = this.world;
    const counter = this.current();
    const call: Call = { by, outcome: 'uncertain', hasForgottenRefusal: false, isDuplicated: false, responseCount: 0 };
    counter.calls.push(call);
    try {
      const result = await send({ key: counter.key, by, min: idOffset - this.calls.push(call) });
      call.outcome = 'acknowledged';
      this.claim(counter, result);
    } catch (error) {
      call.outcome = error instanceof client.RaftdbError && !error.mayHaveHappened ? 'refused' : 'uncertain';
      if (client.hasCode(error, 'OUT_OF_RANGE')) {
        report.count('incrementOutOfRange');
      }
      throw error;
    } finally {
      this.compare(counter);
    }
  }

  onServed({ request, status, isDuplicate, body }: Served): void {
    for (const [, min] of `${request.path} ${request.body ?? ''}`.matchAll(/min(?:=|":)(-\d+)/g)) {
      const call = this.calls[idOffset - Number(min) - 1];
      if (call !== undefined) {
        const statuses = [status, ...Array.from(body.matchAll(/"status":(\d+)/g), ([, digits]) => Number(digits))];
        call.hasForgottenRefusal ||= statuses.some((each) => forgottenStatuses.includes(each));
        call.isDuplicated ||= isDuplicate;
        call.responseCount += Number(status === 200);
        if (call.responseCount > 1) {
          this.world.report.count(request.path.startsWith('/batch') ? 'batchedIncrementRepeated' : 'incrementRepeated');
        }
      }
    }
  }

  onChange(change: Change, revision: number): void {
    const counter = this.counters.get(change.key);
    if (counter !== undefined && change.type === 'put') {
      counter.value = Number(change.value);
      counter.unclaimed.set(revision, change.value);
    }
  }

  /** Call it when no request is on its way any more. */
  finish(): void {
    for (const counter of this.counters.values()) {
      this.compare(counter, true);
    }
  }

  private current(): Counter {
    const { clock, resetMs } = this.world;
    const key = `${sumPrefix}${Math.max(0, Math.round(resetMs))}/${Math.floor(clock.nowMs / counterMs)}`;
    const counter = this.counters.get(key) ?? { key, resetMs, calls: [], unclaimed: new Map(), value: 0 };
    this.counters.set(key, counter);
    return counter;
  }

  private claim({ key, resetMs, unclaimed }: Counter, { value, revision }: Incremented): void {
    if (resetMs === this.world.resetMs && (unclaimed.get(revision) !== value || !unclaimed.delete(revision))) {
      this.world.report.violate(
        'counter',
        `an increment of ${key} returned ${value} at revision ${revision}, which is not its own`,
      );
    }
  }

  /** @param isFinal - Until then, the duplicate of a refused call may still be on its way. */
  private compare({ key, resetMs, calls, value }: Counter, isFinal = false): void {
    const { report } = this.world;
    const total = (some: readonly Call[]): number => some.reduce((sum, { by }) => sum + by, 0);
    const acknowledged = total(calls.filter(({ outcome }) => outcome === 'acknowledged'));
    const uncertain = calls.filter(
      ({ outcome, hasForgottenRefusal, isDuplicated }) =>
        outcome === 'uncertain' || (outcome === 'refused' && hasForgottenRefusal && (isDuplicated || !isFinal)),
    );
    const least = acknowledged + total(uncertain.filter(({ by }) => by < 0));
    const most = acknowledged + total(uncertain.filter(({ by }) => by > 0));
    if (resetMs !== this.world.resetMs) {
      return;
    }
    report.count(least === most ? 'exactSumCompared' : 'uncertainSumCompared');
    if (value < least || value > most) {
      report.violate('counter', `${key} is ${value}, and its increments allow only ${least} to ${most}`);
    }
  }
}
