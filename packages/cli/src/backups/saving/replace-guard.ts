import { isSameCluster } from '../../../../../src/shared/rules/cluster-epoch.js';
import { revisionBump } from '../../../../../src/shared/rules/revision-bump.js';
import type { BackupStore } from '../backup-store.js';
import { isBehind, mayHaveData, summarize, unreadable } from '../summary.js';
import type { Summary, UnreadableCause } from '../summary.js';
import { secretIn } from './secret-file.js';

const otherwise = 'use another location, or replace it with --force.';
const remedies: Partial<Record<UnreadableCause, string>> = {
  format: 'Use a raftctl that reads it',
  encrypted: 'Move it away',
};

/**
 * A single file may be the only backup of its data.
 *
 * @throws unless the file is known to have no data, or the new backup has data and continues the file's history. A backup with data
 *   also passes if reading is denied, so that permission to write is enough for it. The tokens of another cluster count as data.
 */
export async function refuseToReplaceData(store: BackupStore, name: string, next: Summary): Promise<void> {
  // The size comes first, because reading a named pipe would block.
  const old = await store.sizeOf(name).then((bytes) => (bytes === 0 ? null : summarize(store, name)), unreadable);
  if (old === null) {
    return;
  }
  const refusal =
    (await secretRefusalOf(store, name, old)) ??
    (mayHaveData(old) ? refusalOf(name, old, next) : null) ??
    tokenRefusalOf(name, old, next);
  if (refusal !== null) {
    throw new Error(refusal);
  }
}

/** A backup may replace other files, but a mistyped location must not cost the root token or the key to all backups. */
async function secretRefusalOf(store: BackupStore, name: string, old: Summary): Promise<string | null> {
  const isForeign = old.kind === 'unreadable' && (old.cause === 'notBackup' || old.cause === 'encrypted');
  const secret = isForeign ? await secretIn(store, name) : null;
  return secret === null ? null : `${name} appears to hold a ${secret}. Move it away, ${otherwise}`;
}

function refusalOf(name: string, old: Summary, next: Summary): string | null {
  if (next.kind === 'unreadable') {
    return `${name} may have data, and the new backup cannot be checked (${next.reason}). Use the raftctl of the nodes' version, ${otherwise}`;
  }
  if (old.kind === 'unreadable') {
    if (old.cause !== 'denied') {
      const remedy = remedies[old.cause] ?? 'Try again';
      return `${name} may have data, but cannot be checked (${old.reason}). ${remedy}, ${otherwise}`;
    }
    return next.hasData
      ? null
      : `this cluster has no permanent keys, and ${name} may have data (${old.reason}). Allow reading it (in S3: s3:GetObject and s3:ListBucket), ${otherwise}`;
  }
  if (!next.hasData) {
    return `this cluster has no permanent keys, but ${name} has data. Restore it first, ${otherwise}`;
  }
  if (isBehind(next, old)) {
    return `${name} has revision ${old.revision}, but the new backup has only ${next.revision}. Back up from a node that is up to date, ${otherwise}`;
  }
  // A backup does not record what its cluster was restored from. The raised revision is the only trace.
  return isSameCluster(old.clusterId, next.clusterId) || next.revision >= old.revision + revisionBump
    ? null
    : `${name} has data of another cluster, and this cluster's revision shows no restore from it. Restore it first, ${otherwise}`;
}

/** A scheduled backup can run between the restore of the keys and that of the tokens. */
function tokenRefusalOf(name: string, old: Summary, next: Summary): string | null {
  const areReadable = old.kind === 'readable' && next.kind === 'readable';
  return areReadable && old.hasTokens && !next.hasTokens && !isSameCluster(old.clusterId, next.clusterId)
    ? `${name} has the tokens of another cluster, and the new backup has none. Restore them with --tokens-only, ${otherwise}`
    : null;
}
