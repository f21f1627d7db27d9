import type { AttachedSchema } from 'raftdb-client';
import { useSession } from '../session/session.js';
import { usePoll } from '../session/use-poll.js';
import type { Poll } from '../session/use-poll.js';

/** The schemas that the token can read. They change rarely and can total 1 MiB, so they are polled slowly. */
export function useSchemas(): Poll<readonly AttachedSchema[]> {
  const { client } = useSession();
  return usePoll(
    async (signal) =>
      (await client.request<{ schemas: AttachedSchema[] }>('GET', '/schema?level=stale', { signal })).schemas,
    [],
    15_000,
  );
}
