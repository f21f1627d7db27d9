import type { MarkedPage, PastChange } from './answers.js';

/** The calls of the client that {@link mayHaveBeenExpiring} makes. */
export interface PastReader {
  request(method: 'GET', path: string): Promise<unknown>;
  history(key: string): AsyncIterable<Pick<PastChange, 'revision' | 'type' | 'reason'>>;
}

interface Refusal {
  readonly code?: string;
  readonly details?: { readonly oldest?: number; readonly erasedKey?: string };
}

/**
 * Whether a key may have had a lease or a TTL when it got a version, so that writing that value again would make it permanent.
 *
 * Only a listing of the shared history tells. A lasting version beyond it counts as permanent unless the key has expired since, because
 * documents are rolled back that way after a deletion. If the token may not list, or the erase of a longer key hides the
 * revision, any deletion since is a doubt.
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
      return change.revision > revision && (listed === null || change.reason !== 'deleted');
    }
  }
  return false;
}

/** The first key with this prefix at the revision, or else at the oldest one of the history. Null if it cannot be listed. */
async function listedAt(
  store: PastReader,
  prefix: string,
  revision: number,
): Promise<MarkedPage['items'][number] | null | undefined> {
  const path = `/key?prefix=${encodeURIComponent(prefix)}&revision=${revision}&limit=1&keysOnly=true&markExpiring=true`;
  try {
    return ((await store.request('GET', path)) as MarkedPage).items[0];
  } catch (error) {
    const { code, details: { oldest = 0, erasedKey } = {} } = error as Refusal;
    if (code === 'FORBIDDEN') {
      return null;
    }
    if (code === 'REVISION_GONE') {
      const later = oldest > revision ? await listedAt(store, prefix, oldest) : undefined;
      const isSameVersion = later?.key === prefix && later.modRevision === revision;
      return erasedKey === undefined || isSameVersion ? later : null;
    }
    throw error;
  }
}
