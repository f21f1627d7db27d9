import { isSameCluster } from '../../../../../src/shared/rules/cluster-epoch.js';
import { revisionBump } from '../../../../../src/shared/rules/revision-bump.js';
import { CommandFailure, exitCodes } from '../../exit-codes.js';
import type { Output } from '../../output/output.js';
import type { BackupStore } from '../backup-store.js';
import { isBehind, mayHaveData, summarize } from '../summary.js';
import type { ReadableSummary, Summary } from '../summary.js';

const candidatesMax = 10;

/**
 * The latest backup is probably not the wanted one if it was taken after the loss: of an emptied or reinstalled cluster, or
 * from a node that lags.
 *
 * @param older - The other backups of the series, newest first.
 * @throws if the latest has no data but an older one may, if an older one of its cluster has a higher revision, if the storage fails to
 *   deliver an older one, or if its cluster was never restored and another one's backup has data.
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
    if (!['format', 'notBackup', 'encrypted'].includes(summary.cause)) {
      throw new CommandFailure(`Cannot read ${store.locate(latest)}: ${summary.reason}\nNothing was changed.`);
    }
    // The node refuses a damaged backup, and may know a newer format.
    output.note(`Cannot check whether ${latest} has data: ${summary.reason}`);
    return;
  }
  const { candidates, doubt } = await candidatesBeside(summary, { store, older, output });
  if (candidates.length > 0) {
    const lines = [
      `The latest backup ${doubt}, and an older one may be the right one. Nothing was changed. Restore one by its name:`,
      `  ${store.locate(latest)} (the latest)`,
      ...candidates.map((candidate) => `  ${candidate}`),
    ];
    throw new CommandFailure(lines.join('\n'), exitCodes.refused);
  }
}

/** Describes each cluster's newest backup with data, the backups that might be one, and those with writes that `latest` lacks. */
async function candidatesBeside(
  latest: ReadableSummary,
  { store, older, output }: { readonly store: BackupStore; readonly older: readonly string[]; readonly output: Output },
): Promise<{ readonly candidates: readonly string[]; readonly doubt: string }> {
  const candidates: string[] = [];
  const named: ReadableSummary[] = latest.hasData ? [latest] : [];
  let unchecked: string | null = null;
  for (const name of older) {
    const other = await summarize(store, name);
    if (!mayCompete(latest, other)) {
      continue;
    }
    if (other.kind === 'readable') {
      if (isBehind(latest, other) || !named.some(({ clusterId }) => isSameCluster(clusterId, other.clusterId))) {
        named.push(other);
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
  return { candidates, doubt: doubtAbout(latest, named) };
}

/** A restored cluster supersedes all other clusters. An unreadable backup may be its own. */
function mayCompete(latest: ReadableSummary, other: Summary): boolean {
  const isRestored = latest.hasData && latest.revision >= revisionBump;
  return isRestored && other.kind === 'readable' ? isBehind(latest, other) : mayHaveData(other);
}

function doubtAbout(latest: ReadableSummary, named: readonly ReadableSummary[]): string {
  if (!latest.hasData) {
    return 'has no permanent keys';
  }
  if (named.some((other) => isBehind(latest, other))) {
    return `has only revision ${latest.revision}`;
  }
  const isOneCluster = named.every(({ clusterId }) => isSameCluster(clusterId, latest.clusterId));
  return isOneCluster ? 'cannot be compared with all others' : 'is from a cluster that was never restored';
}
