import type { AttachedSchema } from 'raftdb-client';
import { useSession } from '../session/session.js';
import { usePoll } from '../session/use-poll.js';
import type { Poll } from '../session/use-poll.js';

/** Schemas change rarely and can total 1 MiB, so they are polled slowly. */
const schemasIntervalMs = 15_000;

/** The schemas that the token can read. */
export function useSchemas(): Poll<readonly AttachedSchema[]> {
  const { client } = useSession();
  return usePoll((signal) => client.listSchemas({ level: 'stale', signal }), [], schemasIntervalMs);
}
