import type { AttachedSchema, RaftdbClient } from 'raftdb-client';
import { useSession } from '../session/session.js';
import { usePoll } from '../session/use-poll.js';
import type { Poll } from '../session/use-poll.js';

/** Schemas change rarely and can total 1 MiB, so they are polled slowly. */
export const schemasIntervalMs = 15_000;

export function useSchemas(): Poll<readonly AttachedSchema[]> {
  const { client } = useSession();
  return usePoll((signal) => readSchemas(client, signal), [], schemasIntervalMs);
}

/** The schemas that the token can read. */
export async function readSchemas(client: RaftdbClient, signal: AbortSignal): Promise<readonly AttachedSchema[]> {
  return (await client.request<{ schemas: AttachedSchema[] }>('GET', '/schema?level=stale', { signal })).schemas;
}
