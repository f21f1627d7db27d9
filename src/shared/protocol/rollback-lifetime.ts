import type { MarkedPage, PastChange } from './answers.js';

/** The calls of the client that {@link mayHaveBeenExpiring} makes. */
export interface PastReader {
  request(method: 'GET', path: string): Promise<unknown>;
  history(key: string): AsyncIterable<Pick<PastChange, 'revision' | 'type'>>;
}

interface Refusal {
  readonly code?: string;
  readonly details?: { readonly oldest?: number };
}

/**
 * Whether a key may have had a lease or a TTL when it got a version, so that writing that value again would make it permanent.
 *
 * Only a listing of the shared history tells. For a lasting version beyond it, or a token that may not list, the version counts as
 * permanent unless the key has been deleted since.
 *
 * @param revision - Of the write, as the key's history has it.
 */
export async function mayHaveBeenExpiring(store: PastReader, key: string, revision: number): Promise<boolean> {
  const listed = await listedAt(store, key, revision);
  if (listed?.key === key && listed.modRevision === revision) {
    return listed.expiring === true;
  }
  for await (const change of store.history(key)) {
    if (change.revision <= revision || change.type === 'delete') {
      return change.revision > revision;
    }
  }
  return false;
}

/** The first key with this prefix at the revision, or else at the oldest one of the history. */
async function listedAt(
  store: PastReader,
  prefix: string,
  revision: number,
): Promise<MarkedPage['items'][number] | undefined> {
  const path = `/key?prefix=${encodeURIComponent(prefix)}&revision=${revision}&limit=1&keysOnly=true&markExpiring=true`;
  try {
    return ((await store.request('GET', path)) as MarkedPage).items[0];
  } catch (error) {
    const { code, details: { oldest = 0 } = {} } = error as Refusal;
    if (code === 'REVISION_GONE' || code === 'FORBIDDEN') {
      return oldest > revision ? listedAt(store, prefix, oldest) : undefined;
    }
    throw error;
  }
}
