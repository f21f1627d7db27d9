import type { World } from '../world.js';
import type { Cluster } from '../world/cluster.js';

/** The log learns the keys of a restore by a further request. */
const logLagMsMax = 500;

/** A point in the history of all clusters. */
interface Moment {
  readonly generation: number;
  readonly revision: number;
}

interface Read {
  readonly who: string;
  readonly key: string;
  readonly since: Moment;
  readonly value: unknown;
}

/** Requires of each read a value that its key has had since the call. The only node leads, so that holds for all levels but `stale`. */
export class ReadCheck {
  constructor(private readonly world: World) {}

  /** @throws What `get` throws. */
  async track(read: { who: string; key: string; isStale: boolean }, get: () => Promise<unknown>): Promise<void> {
    const { generation, log } = this.world.cluster;
    const since = { generation, revision: read.isStale ? 0 : (log.at(-1)?.revision ?? 0) };
    const value = await get();
    this.world.clock.after(logLagMsMax, () => {
      this.compare({ ...read, since, value });
    });
  }

  private compare({ who, key, since, value }: Read): void {
    const { clusters, report } = this.world;
    const allowed = clusters
      .slice(since.generation)
      .flatMap((cluster, index) => valuesSince(cluster, key, index === 0 ? since.revision : 0));
    report.count('readCompared');
    if (!allowed.includes(value)) {
      report.violate('freshness', `${who} read ${String(value)} from ${key} after revision ${since.revision}`);
    }
  }
}

/** The value of a key at a revision, and all later ones. Undefined: the key does not exist. */
function valuesSince({ log }: Cluster, key: string, since: number): unknown[] {
  let values: unknown[] = [undefined];
  for (const { revision, changes, isRestore } of log) {
    const change = changes.findLast((each) => each.key === key);
    if (change !== undefined || isRestore) {
      values = [...(revision > since ? values : []), change?.type === 'put' ? change.value : undefined];
    }
  }
  return values;
}
