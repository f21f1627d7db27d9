import { isSameCluster } from '../../../../../src/shared/rules/cluster-epoch.js';
import { counted } from '../../output/output.js';
import type { BackupStore } from '../backup-store.js';
import { listBackups } from '../series.js';
import { isBehind, summarize } from '../summary.js';
import type { Summary } from '../summary.js';

export interface SummarizedBackup {
  readonly name: string;
  readonly summary: Summary;
}

export interface Retention {
  readonly deleted: readonly string[];
  /** Why more than `keep` backups are left. */
  readonly notes: readonly string[];
}

/**
 * Deletes old backups of the cluster of `written` until `keep` are left, and never its newest one with data. All epochs of a recovered
 * cluster count as one cluster. A backup whose cluster is unknown stays.
 *
 * Backups after `written` are neither counted nor deleted: concurrent runs would delete each other's backup, and a clock that was once
 * ahead would evict every new one.
 */
export async function applyRetention(store: BackupStore, written: SummarizedBackup, keep: number): Promise<Retention> {
  const { summary } = written;
  if (summary.kind === 'unreadable') {
    return { deleted: [], notes: [`Deleted nothing: ${summary.reason}. Use the raftctl of the nodes' version.`] };
  }
  const isOwn = ({ summary: other }: SummarizedBackup): boolean =>
    other.kind === 'readable' && isSameCluster(other.clusterId, summary.clusterId);
  const listed = await backupsBefore(store, written.name);
  const older = summary.hasData ? listed : await verifyNewest(store, listed, (each) => isOwn(each) && hasData(each));
  const own = [...older.filter(isOwn), written];
  const lastWithData = own.findLast(hasData);
  const deleted: string[] = [];
  const notes = notesOn(older.filter((backup) => !isOwn(backup)));
  for (const expired of own.slice(0, -keep)) {
    if (expired === lastWithData) {
      notes.push(`Kept ${expired.name}: the later backups have no permanent keys.`);
    } else if (isBehind(summary, expired.summary)) {
      notes.push(`Kept ${expired.name}: it has a higher revision than the new backup.`);
    } else {
      await store.delete(expired.name);
      deleted.push(expired.name);
    }
  }
  return { deleted, notes };
}

function hasData({ summary }: SummarizedBackup): boolean {
  return summary.kind === 'readable' && summary.hasData;
}

/** Reads the newest matching backups to their end, until one is whole. The others become unreadable. */
async function verifyNewest(
  store: BackupStore,
  backups: readonly SummarizedBackup[],
  matches: (backup: SummarizedBackup) => boolean,
): Promise<readonly SummarizedBackup[]> {
  const verified = new Map<string, Summary>();
  for (const { name } of backups.filter(matches).reverse()) {
    const summary = await summarize(store, name, { isWhole: true });
    verified.set(name, summary);
    if (summary.kind === 'readable') {
      break;
    }
  }
  return backups.map(({ name, summary }) => ({ name, summary: verified.get(name) ?? summary }));
}

/** Oldest first. */
async function backupsBefore(store: BackupStore, until: string): Promise<readonly SummarizedBackup[]> {
  const backups: SummarizedBackup[] = [];
  for (const { name } of (await listBackups(store)).filter((file) => file.name < until)) {
    backups.push({ name, summary: await summarize(store, name) });
  }
  if (backups.every(({ summary }) => summary.kind === 'readable')) {
    return backups;
  }
  // A concurrent run may have deleted those that could not be read.
  const remaining = new Set((await listBackups(store)).map(({ name }) => name));
  return backups.filter(({ name }) => remaining.has(name));
}

function notesOn(kept: readonly SummarizedBackup[]): string[] {
  const foreign = kept.filter(({ summary }) => summary.kind === 'readable').map(({ name }) => name);
  const unreadable = kept.flatMap(({ name, summary }) =>
    summary.kind === 'unreadable' ? [`${name}: ${summary.reason}`] : [],
  );
  const note = (newest: string | undefined, what: string): string[] =>
    newest === undefined ? [] : [`Kept ${what}. The newest is ${newest}`];
  return [
    ...note(foreign.at(-1), `${counted(foreign.length, 'backup')} of other clusters, which --keep never deletes`),
    ...note(unreadable.at(-1), `${counted(unreadable.length, 'backup')} that --keep must read but cannot`),
  ];
}
