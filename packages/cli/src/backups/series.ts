import type { BackupStore, StoredFile } from './backup-store.js';

/** The name of a backup in a series. Names sort by time. Volumes of existing Helm releases hold files of this form. */
export function backupName(time: Date): string {
  return `raftdb-${time.toISOString().replaceAll(':', '-')}.backup`;
}

/** The Unix time in a {@link backupName}; NaN if its digits are no date. */
export function timeInName(name: string): number {
  return Date.parse(name.replace(/^raftdb-(.*T\d\d)-(\d\d)-(.*)\.backup$/, '$1:$2:$3'));
}

/** Strict, so that a copy such as `raftdb-before-upgrade.backup` is neither deleted nor taken for the latest. */
export function isBackupName(name: string): boolean {
  return /^raftdb-\d{4}-\d\d-\d\dT\d\d-\d\d-\d\d\.\d{3}Z\.backup$/.test(name);
}

/** The backups of a series, oldest first. */
export async function listBackups(store: BackupStore): Promise<readonly StoredFile[]> {
  return (await listSeries(store)).filter(({ bytes }) => bytes > 0);
}

/** As {@link listBackups}, but with the files that have no bytes. */
export async function listSeries(store: BackupStore): Promise<readonly StoredFile[]> {
  const files = await store.list('raftdb-');
  return files.filter(({ name }) => isBackupName(name)).sort((one, other) => (one.name < other.name ? -1 : 1));
}
