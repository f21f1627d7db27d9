import type { RaftdbClient, ReadOptions, SchemaScope } from 'raftdb-client';
import { intersection, isCovered } from '../../../../src/shared/protocol/concealed.js';
import { queryOf } from '../lib/route.js';
import { useSession } from '../session/session.js';
import { usePoll } from '../session/use-poll.js';
import { nameOf } from './scope.js';

/** With `unknown` the schemas could not be read, so the value is concealed as a precaution. */
export type Visibility = 'visible' | 'concealed' | 'unknown';

/**
 * Decides which values a view conceals. The view asks each time after it has read its values and before it shows them, so a secret is
 * never judged by schemas that are older than it.
 */
export async function readVisibility(
  client: RaftdbClient,
  values: readonly ({ readonly modRevision?: number } | null)[],
  signal: AbortSignal,
): Promise<(key: string) => Visibility> {
  // Behind a load balancer, another node may respond than the one that had the values.
  const minRevision = Math.max(0, ...values.map((value) => value?.modRevision ?? 0));
  try {
    const concealed = await readConcealed(client, { minRevision, signal });
    return (key) => (isCovered({ key }, concealed) ? 'concealed' : 'visible');
  } catch {
    return () => 'unknown';
  }
}

/** A key or prefix at the destination of a copy that is not concealed, although its source is. */
export function useExposedScope(source: SchemaScope, to: string): SchemaScope | undefined {
  const { client } = useSession();
  const { data: concealed = [] } = usePoll((signal) => readConcealed(client, { signal }), [], 1000);
  const copyOf = (scope: SchemaScope): SchemaScope => {
    const name = to + nameOf(scope).slice(nameOf(source).length);
    return 'key' in scope ? { key: name } : { prefix: name };
  };
  return intersection(concealed, [source])
    .map(copyOf)
    .find((copy) => !isCovered(copy, concealed));
}

async function readConcealed(
  client: RaftdbClient,
  { minRevision, signal }: Pick<ReadOptions, 'minRevision' | 'signal'>,
): Promise<SchemaScope[]> {
  const path = `/schema/concealed${queryOf({ level: 'stale', 'min-revision': minRevision })}`;
  return (await client.request<{ concealed: SchemaScope[] }>('GET', path, { signal })).concealed;
}
