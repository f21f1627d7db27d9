import { hasCode } from '../../client/src/index.js';
import type { AuthStatus, Cluster, RaftdbClient } from '../../client/src/index.js';

export const openClusterWarning =
  'Warning: no token is required, so anybody who reaches the cluster can read and change all keys. Start the nodes with --root-token-file, give each client a token, and run `raftctl token require`.';

/** `/rights` also queries the other members, which may be down. */
const authStatusTimeoutMs = 5000;

/**
 * Whether the cluster requires tokens. Nodes up to 0.5.0 do not report the field, so `/rights` is queried instead.
 * Undefined if that is inconclusive.
 *
 * @param reported - The response of `/cluster` or `/status` to this client.
 */
export async function tokensRequired(
  client: RaftdbClient,
  reported: Pick<Cluster, 'tokensRequired'>,
): Promise<boolean | undefined> {
  try {
    return (
      reported.tokensRequired ??
      (await client.request<AuthStatus>('GET', '/rights', { timeoutMs: authStatusTimeoutMs })).required
    );
  } catch (error) {
    // This client is not an admin but could read the status, which only a cluster that requires no token allows.
    return hasCode(error, 'UNAUTHENTICATED', 'FORBIDDEN', 'NOT_FOUND') ? false : undefined;
  }
}
