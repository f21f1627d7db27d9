import { isSameCluster } from '../../../../src/lib/cluster-epoch.js';
import { revisionBump } from '../../../../src/lib/revision-bump.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';
import type { Output } from '../output/output.js';
import type { BackupStore } from './backup-store.js';
import { mayHaveData, summarize } from './summary.js';
import type { ReadableSummary } from './summary.js';

const candidatesMax = 10;

/**
 * The latest backup is probably not the wanted one if it was taken after the loss: of an emptied cluster, or of a reinstalled one.
 *
 * @param older - The other backups of the series, newest first.
 * @throws if the latest has no data but an older one may, or if its cluster was never restored and another one's backup has data.
 */
export async function refuseDoubtfulLatest(
  store: BackupStore,
  { latest, older }: { readonly latest: string; readonly older: readonly string[] },
  output: Output,
): Promise<void> {
  if (older.length === 0) {
    return;
  }
  const summary = await summarize(store, latest);
  if (summary.kind === 'unreadable') {
    if (summary.cause !== 'format' && summary.cause !== 'notBackup') {
      throw new CommandFailure(`Cannot read ${store.locate(latest)}: ${summary.reason}\nNothing was changed.`);
    }
    // The node refuses a damaged backup, and may know a newer format.
    output.note(`Cannot check whether ${latest} has data: ${summary.reason}`);
    return;
  }
  if (summary.hasData && summary.revision >= revisionBump) {
    return;
  }
  const candidates = await candidatesBeside(summary, { store, older, output });
  if (candidates.length > 0) {
    const doubt = summary.hasData ? 'is from a cluster that was never restored' : 'has no permanent keys';
    const lines = [
      `The latest backup ${doubt}, and an older one may be the right one. Nothing was changed. Restore one by its name:`,
      `  ${store.locate(latest)} (the latest)`,
      ...candidates.map((candidate) => `  ${candidate}`),
    ];
    throw new CommandFailure(lines.join('\n'), exitCodes.refused);
  }
}

/** Describes each cluster's newest backup with data, and the backups that might be one. */
async function candidatesBeside(
  latest: ReadableSummary,
  { store, older, output }: { readonly store: BackupStore; readonly older: readonly string[]; readonly output: Output },
): Promise<readonly string[]> {
  const candidates: string[] = [];
  const clusterIds: string[] = latest.hasData ? [latest.clusterId] : [];
  let unchecked: string | null = null;
  for (const name of older) {
    const other = await summarize(store, name);
    if (!mayHaveData(other)) {
      continue;
    }
    if (other.kind === 'readable') {
      if (!clusterIds.some((id) => isSameCluster(id, other.clusterId))) {
        clusterIds.push(other.clusterId);
        candidates.push(`${store.locate(name)} (has data of cluster ${other.clusterId}, revision ${other.revision})`);
      }
    } else if (latest.hasData && other.cause !== 'failed') {
      // An archived or damaged backup must not block every restore of a series.
      unchecked ??= `Cannot compare the latest backup with ${name}: ${other.reason}`;
    } else {
      candidates.push(`${store.locate(name)} (cannot be checked: ${other.reason})`);
    }
    if (candidates.length === candidatesMax) {
      break;
    }
  }
  if (unchecked !== null) {
    output.note(unchecked);
  }
  return candidates;
}
