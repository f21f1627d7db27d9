import { hasCode } from 'raftdb-client';
import type { HistoryOptions, PastChange, RaftdbClient } from 'raftdb-client';
import { valueFrom } from '../../lib/value.js';
import type { Value } from '../../lib/value.js';

/** A change of a key. A deletion has no value. */
export interface Version extends Omit<PastChange, 'value'> {
  readonly value: Value | undefined;
}

export interface Versions {
  /** Newest first. */
  readonly versions: readonly Version[];
  /** The change before the last of them, for its diff. Missing where the history ends. */
  readonly older: Version | undefined;
}

const versionsPerPage = 10;

/** Reads the changes before a revision, or the latest ones. */
export async function readVersions(
  client: RaftdbClient,
  name: string,
  options: Pick<HistoryOptions, 'before' | 'signal'>,
): Promise<Versions> {
  const found = await readChanges(client, name, { ...options, pageSize: versionsPerPage + 1, level: 'stale' });
  return { versions: found.slice(0, versionsPerPage), older: found[versionsPerPage] };
}

/** An erase and a compaction both remove the oldest changes of a key, so the later ones are there if this one is. */
export async function hasVersion(
  client: RaftdbClient,
  name: string,
  { revision, ...options }: Pick<HistoryOptions, 'level' | 'signal'> & { readonly revision: number },
): Promise<boolean> {
  const [change] = await readChanges(client, name, { ...options, before: revision + 1, pageSize: 1 });
  return change?.revision === revision;
}

async function readChanges(
  client: RaftdbClient,
  name: string,
  options: HistoryOptions & { readonly pageSize: number },
): Promise<Version[]> {
  const found: Version[] = [];
  try {
    for await (const { value, ...change } of client.history(name, options)) {
      found.push({ ...change, value: change.type === 'put' ? valueFrom(value) : undefined });
      if (found.length === options.pageSize) {
        break;
      }
    }
  } catch (error) {
    if (!hasCode(error, 'KEY_NOT_FOUND', 'REVISION_GONE')) {
      throw error;
    }
  }
  return found;
}
