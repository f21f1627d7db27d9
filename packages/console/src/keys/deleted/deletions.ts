import type { RaftdbClient, ReadOptions } from 'raftdb-client';
import type { Deletion, DeletionPage } from '../../../../../src/shared/protocol/answers.js';
import { treeKeysMax } from '../../../../../src/shared/protocol/rollback.js';
import { plural } from '../../lib/format.js';
import { queryOf } from '../../lib/route.js';
import type { Range, Source } from '../folder/search.js';
import type { Selection } from '../tree/key-tree.js';

/** Most of them can be the holders of locks, which a node steps over. */
const namesPerRequest = 10_000;

/** The permanent keys that were deleted, and that the history still has. */
export const deletedKeys: Source<Deletion> = async (client, range, signal) => {
  const { deletions, next } = await readPage(client, range, { level: 'stale', signal });
  return { entries: deletions, next };
};

/** The deletion of a key, or those in a folder. @throws Error if they are too many to restore. */
export async function readDeletions(
  client: Pick<RaftdbClient, 'request'>,
  { kind, name }: Selection,
  signal: AbortSignal,
): Promise<readonly Deletion[]> {
  const options = { level: 'consistent', signal } as const;
  if (kind === 'key') {
    return (await readPage(client, { kind, name }, options)).deletions.filter(({ key }) => key === name);
  }
  const all: Deletion[] = [];
  let after: string | undefined;
  do {
    const { deletions, next } = await readPage(client, { kind: 'prefix', name, after }, options);
    if (all.push(...deletions) > treeKeysMax) {
      throw new Error(`The folder has more than ${plural(treeKeysMax, 'deleted key')}. Restore its subfolders.`);
    }
    after = next ?? undefined;
  } while (after !== undefined);
  return all;
}

function readPage(
  client: Pick<RaftdbClient, 'request'>,
  { kind, name, after }: Range,
  { level, signal }: Pick<ReadOptions, 'level' | 'signal'>,
): Promise<DeletionPage> {
  const query = queryOf({ prefix: name, after, deleted: 'true', limit: kind === 'key' ? 1 : namesPerRequest, level });
  return client.request('GET', `/key${query}`, { signal });
}
