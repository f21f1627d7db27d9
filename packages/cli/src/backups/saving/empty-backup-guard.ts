import { isSameCluster } from '../../../../../src/shared/rules/cluster-epoch.js';
import type { BackupStore } from '../backup-store.js';
import { listBackups } from '../series.js';
import { summarize } from '../summary.js';
import type { Summary } from '../summary.js';

/**
 * A new cluster that awaits its restore must not supersede the backup to restore as the latest of a series. Adding to a series
 * replaces nothing, and retention deletes no backup that it cannot read.
 *
 * @throws if the new backup has no permanent key, and the newest one of the series that has any is from another cluster.
 */
export async function refuseToHideData(store: BackupStore, summary: Summary, bytes: number): Promise<void> {
  if (summary.kind === 'unreadable' || summary.hasData) {
    return;
  }
  const isUnused = summary.revision === 0;
  for (const file of (await listBackups(store)).toReversed()) {
    const other = await summarize(store, file.name);
    // Without permission to read a series, sizes are the only evidence.
    const hasData =
      other.kind === 'readable' ? other.hasData : other.cause === 'encrypted' || (isUnused && file.bytes > bytes);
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
