import { isDeepStrictEqual } from 'node:util';
import type { WatchEvent } from '../../../../packages/client/src/index.js';
import type { Change, Item } from '../../../../src/shared/protocol/answers.js';
import type { World } from '../world.js';
import type { Epoch, Revision } from '../cluster/epoch.js';
import type { Covers } from '../cluster/retention.js';
import type { Program } from '../program/program.js';
import { GapCheck } from './gap-check.js';

export const dataPrefix = 'data/';

/** The options of a watch that select its changes. */
export interface Watched {
  readonly keys?: string;
  readonly prefixes?: string;
  readonly previous?: boolean;
  readonly since?: number | undefined;
}

/** Compares the events of one watch with the logs of the epochs: each change once, in order, and none left out. */
export class WatchCheck {
  /** The epochs that can have sent all events since the last `present` or `gone`. */
  private sources: readonly Epoch[];
  /** Null until the first event of a watch without `since`. */
  private cursor: number | null;
  private readonly world: World;
  private readonly who: string;
  private readonly gaps: GapCheck;
  private readonly covers: Covers = (key) => {
    const { keys, prefixes } = this.watched;
    return prefixes === undefined ? key === keys : key.startsWith(prefixes);
  };

  constructor(
    program: Program,
    private readonly watched: Watched,
  ) {
    this.world = program.world;
    this.who = `the watch ${JSON.stringify(watched)} of ${program.name}`;
    this.sources = this.world.ledger.epochs;
    this.cursor = watched.since ?? null;
    this.gaps = new GapCheck(program, { ...watched, who: this.who, covers: this.covers });
  }

  take(event: WatchEvent): void {
    const { report } = this.world;
    const { epochs } = this.world.ledger;
    if (event.type === 'change') {
      report.count('changeCompared');
      this.sources = this.sources.filter((epoch) => this.isNext(epoch, event.revision, event.changes));
      this.gaps.onChange(this.sources, this.cursor ?? event.revision);
    } else if (event.type === 'progress') {
      this.sources = this.sources.filter((epoch) => (this.nextIn(epoch)?.revision ?? Infinity) > event.revision);
    } else {
      if (this.cursor !== null) {
        report.count('watchRestarted');
        this.gaps.onGap(this.sources, this.cursor);
      }
      this.sources = epochs.filter((epoch) => this.mayRestartIn(epoch, event));
    }
    if (this.sources.length === 0) {
      report.violate(
        'watch-order',
        `${this.who} got ${event.type} ${event.revision} after ${this.cursor ?? 'nothing'}`,
      );
      this.sources = epochs;
    }
    this.cursor = event.revision;
  }

  /** Call it when the store has been quiet for long enough. */
  requireCaughtUp(): void {
    const { epoch, report } = this.world;
    if (this.cursor !== null && (!this.sources.includes(epoch) || this.nextIn(epoch) !== undefined)) {
      report.violate('watch-order', `${this.who} is stuck at revision ${this.cursor}`);
    }
  }

  private isNext(epoch: Epoch, revision: number, changes: readonly Change[]): boolean {
    const next = this.nextIn(epoch, this.cursor ?? revision - 1);
    return next?.revision === revision && !next.isRestore && isDeepStrictEqual(this.changesOf(epoch, next), changes);
  }

  private nextIn(epoch: Epoch, cursor = this.cursor ?? Infinity): Revision | undefined {
    return epoch.log.find(
      (entry) => entry.revision > cursor && (entry.isRestore || entry.changes.some(({ key }) => this.covers(key))),
    );
  }

  private changesOf(epoch: Epoch, { revision, changes }: Revision): Change[] {
    const before = this.watched.previous === true ? epoch.coveredAt(this.covers, revision - 1) : undefined;
    return changes
      .filter(({ key }) => this.covers(key))
      .map((change) =>
        before === undefined ? change : { ...change, previous: before.get(change.key)?.value ?? null },
      );
  }

  private mayRestartIn(epoch: Epoch, event: WatchEvent): boolean {
    const isLaterEpoch = this.sources.some(({ generation }) => generation < epoch.generation);
    const isForward = isLaterEpoch || (this.sources.includes(epoch) && event.revision >= (this.cursor ?? 0));
    return (
      isForward && (event.type !== 'present' || sameItems(event.items, epoch.coveredAt(this.covers, event.revision)))
    );
  }
}

export function sameItems(items: readonly (Item | undefined)[], expected: ReadonlyMap<string, Item>): boolean {
  return (
    items.length === expected.size &&
    items.every((item) => {
      const other = expected.get(item?.key ?? '');
      return other !== undefined && other.modRevision === item?.modRevision && other.value === item.value;
    })
  );
}
