import type { BackupStore, StoredFile } from './backup-store.js';

/** The name of a backup in a series. Names sort by time. Volumes of existing Helm releases hold files of this form. */
export function backupName(time: Date): string {
  return `raftdb-${time.toISOString().replaceAll(':', '-')}.backup`;
}

/** Strict, so that a copy such as `raftdb-before-upgrade.backup` is neither deleted nor taken for the latest. */
export function isBackupName(name: string): boolean {
  return /^raftdb-\d{4}-\d\d-\d\dT\d\d-\d\d-\d\d\.\d{3}Z\.backup$/.test(name);
}

/** The backups of a series, oldest first. */
export async function listBackups(store: BackupStore): Promise<readonly StoredFile[]> {
  const files = await store.list('raftdb-');
  return files
    .filter(({ name, bytes }) => isBackupName(name) && bytes > 0)
    .sort((one, other) => (one.name < other.name ? -1 : 1));
}
