import { isSameCluster } from '../../../../src/lib/cluster-epoch.js';
import type { StoredFile } from './backup-store.js';
import type { Location } from './location.js';
import { listBackups } from './series.js';
import { summarize } from './summary.js';
import type { Summary } from './summary.js';

/**
 * A new cluster that awaits its restore must neither replace the backup to restore nor supersede it as the latest of a series.
 *
 * @throws if the new backup has no permanent key, and the newest one at the location that has any is from another cluster.
 */
export async function refuseToHideData(location: Location, summary: Summary, bytes: number): Promise<void> {
  if (summary.kind === 'unreadable' || summary.hasData) {
    return;
  }
  const isUnused = summary.revision === 0;
  for (const file of await newestFirst(location)) {
    const other = await summarize(location.store, file.name);
    // Without permission to read a series, sizes are the only evidence. A single file may be anything.
    const hasData =
      other.kind === 'readable' ? other.hasData : isUnused && location.name === null && file.bytes > bytes;
    if (!hasData) {
      continue;
    }
    if (!isUnused && other.kind === 'readable' && isSameCluster(other.clusterId, summary.clusterId)) {
      return;
    }
    throw new Error(
      `this cluster has no permanent keys, but ${file.name} has data. Restore it first, or use another location.`,
    );
  }
}

async function newestFirst({ store, name }: Location): Promise<readonly StoredFile[]> {
  if (name === null) {
    return (await listBackups(store)).toReversed();
  }
  const bytes = await store.sizeOf(name).catch(() => 0);
  return bytes === 0 ? [] : [{ name, bytes }];
}
