import { isDeepStrictEqual } from 'node:util';
import type { WatchEvent } from '../../../../packages/client/src/index.js';
import type { Change, Item } from '../../../../src/api/answers.js';
import type { World } from '../world.js';
import type { Cluster, Revision } from '../world/cluster.js';

export const dataPrefix = 'data/';

/** Compares the events of one watch with the logs of the clusters: each change once, in order, and none left out. */
export class WatchCheck {
  /** The clusters that can have sent all events since the last `present` or `gone`. */
  private sources: readonly Cluster[];
  /** Null until the first event. */
  private cursor: number | null = null;

  constructor(
    private readonly world: World,
    private readonly who: string,
  ) {
    this.sources = world.clusters;
  }

  take(event: WatchEvent): void {
    const { clusters, report } = this.world;
    if (event.type === 'change') {
      report.count('changeCompared');
      this.sources = this.sources.filter((cluster) => this.isNext(cluster, event.revision, event.changes));
    } else if (event.type === 'progress') {
      this.sources = this.sources.filter((cluster) => (this.nextIn(cluster)?.revision ?? Infinity) > event.revision);
    } else {
      if (this.cursor !== null) {
        report.count('watchRestarted');
      }
      this.sources = clusters.filter((cluster) => this.mayRestartIn(cluster, event));
    }
    if (this.sources.length === 0) {
      report.violate(
        'watch-order',
        `${this.who} got ${event.type} ${event.revision} after ${this.cursor ?? 'nothing'}`,
      );
      this.sources = clusters;
    }
    this.cursor = event.revision;
  }

  /** Call it when the store has been quiet for long enough. */
  requireCaughtUp(): void {
    const { cluster, report } = this.world;
    if (this.cursor !== null && (!this.sources.includes(cluster) || this.nextIn(cluster) !== undefined)) {
      report.violate('watch-order', `${this.who} is stuck at revision ${this.cursor}`);
    }
  }

  private isNext(cluster: Cluster, revision: number, changes: readonly Change[]): boolean {
    const next = this.nextIn(cluster, this.cursor ?? revision - 1);
    return next?.revision === revision && !next.isRestore && isDeepStrictEqual(selected(next), changes);
  }

  private nextIn(cluster: Cluster, cursor = this.cursor ?? Infinity): Revision | undefined {
    return cluster.log.find((entry) => entry.revision > cursor && (entry.isRestore || selected(entry).length > 0));
  }

  private mayRestartIn(cluster: Cluster, event: WatchEvent): boolean {
    const isLaterCluster = this.sources.some(({ generation }) => generation < cluster.generation);
    const isForward = isLaterCluster || (this.sources.includes(cluster) && event.revision >= (this.cursor ?? 0));
    return (
      isForward && (event.type !== 'present' || sameItems(event.items, cluster.itemsAt(dataPrefix, event.revision)))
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

function selected({ changes }: Revision): Change[] {
  return changes.filter(({ key }) => key.startsWith(dataPrefix));
}
