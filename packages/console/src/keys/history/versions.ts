import { hasCode } from 'raftdb-client';
import type { PastChange, RaftdbClient } from 'raftdb-client';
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
  options: { readonly before: number | undefined; readonly signal: AbortSignal },
): Promise<Versions> {
  const found: Version[] = [];
  try {
    for await (const { value, ...change } of client.history(name, {
      ...options,
      pageSize: versionsPerPage + 1,
      level: 'stale',
    })) {
      found.push({ ...change, value: change.type === 'put' ? valueFrom(value) : undefined });
      if (found.length > versionsPerPage) {
        break;
      }
    }
  } catch (error) {
    if (!hasCode(error, 'KEY_NOT_FOUND', 'REVISION_GONE')) {
      throw error;
    }
  }
  return { versions: found.slice(0, versionsPerPage), older: found[versionsPerPage] };
}
