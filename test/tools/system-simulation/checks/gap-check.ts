import type { Epoch } from '../cluster/epoch.js';
import type { Covers } from '../cluster/retention.js';
import type { Program } from '../program/program.js';
import { finishedIndexOf } from './erasure-check.js';

interface Watch {
  readonly who: string;
  readonly covers: Covers;
  readonly previous?: boolean;
}

/**
 * Requires that a watch has a gap only where its changes are gone, and goes on from no cursor that an erase had passed when it began.
 * `sources` are the epochs that can have sent its events.
 */
export class GapCheck {
  private readonly startedMs: number;
  private readonly erasedBelow: ReadonlyMap<Epoch, number>;

  constructor(
    private readonly program: Program,
    private readonly watch: Watch,
  ) {
    const { world } = program;
    const revisionOf = (epoch: Epoch): number =>
      epoch.retention.erasedBelow(watch.covers, finishedIndexOf(world, epoch));
    this.startedMs = world.clock.nowMs;
    this.erasedBelow = new Map(world.ledger.epochs.map((epoch) => [epoch, revisionOf(epoch)]));
  }

  /** The watch has delivered the next change after its cursor. */
  onChange(sources: readonly Epoch[], cursor: number): void {
    const { epoch, report } = this.program.world;
    if (sources.length > 0 && sources.every((source) => cursor < (this.erasedBelow.get(source) ?? 0))) {
      report.violate('erasure', `${this.watch.who} went on from the erased revision ${cursor}`);
    } else if (cursor < epoch.retention.erasedBelow(() => true, finishedIndexOf(this.program.world, epoch))) {
      report.count('watchBesideErase');
    }
  }

  onGap(sources: readonly Epoch[], cursor: number): void {
    const { epoch, report } = this.program.world;
    const { retention } = epoch;
    if (sources.some((source) => source !== epoch) || cursor < retention.horizon) {
      return;
    }
    if (cursor < retention.erasedBelow(this.watch.covers) && this.wasRefused(cursor)) {
      report.count('watchRefusedAfterErase');
    } else if (this.needsErasedValue(epoch, cursor)) {
      report.count('watchOvertakenByErase');
    } else {
      report.violate('retention', `${this.watch.who} has a gap after revision ${cursor}`);
    }
  }

  /** The client's own cursor can be later than the last event that it has delivered. */
  private wasRefused(cursor: number): boolean {
    return this.program.transport
      .exchangesSince(this.startedMs)
      .some(({ status, request }) => status === 410 && Number(/since=(\d+)/.exec(request.path)?.[1]) >= cursor);
  }

  private needsErasedValue({ retention }: Epoch, cursor: number): boolean {
    const { covers, previous = false } = this.watch;
    return retention.erases.some(
      ({ key, revision: kept }) =>
        covers(key) &&
        retention.versions.get(key)?.some(({ revision }) => revision > cursor && revision < kept + Number(previous)),
    );
  }
}
