import { hasCode } from '../../../../client/src/index.js';
import type { CallOptions, Cluster, RaftdbClient } from '../../../../client/src/index.js';
import type { Context } from '../../command.js';
import { CommandFailure, exitCodes } from '../../exit-codes.js';
import { openClusterWarning } from '../../auth-status.js';

const warningTimeoutMs = 5000;

/** For the backup of a cluster that required tokens. @throws unless this cluster is known to require them too. */
export async function refuseOpenCluster({ client, interruption }: Context<unknown>): Promise<void> {
  if (!(await requiresTokens(client, { signal: interruption() }))) {
    throw new CommandFailure(
      'The backup is of a cluster that required tokens, but anybody could read it in this one. Start the nodes with --root-token-file and --token-mode require, or run `raftctl token require` if they have a root token. To accept that, add --allow-open. Nothing was changed.',
      exitCodes.refused,
    );
  }
}

/** A plain backup from before version 0.9.0 does not say whether its cluster required tokens. This never fails, because the restore has succeeded. */
export async function warnIfOpen({ client, output }: Context<unknown>): Promise<void> {
  if ((await requiresTokens(client, { timeoutMs: warningTimeoutMs }).catch(() => undefined)) === false) {
    output.note(openClusterWarning);
  }
}

async function requiresTokens(client: RaftdbClient, options: CallOptions): Promise<boolean> {
  try {
    return (await client.request<Cluster>('GET', '/cluster', options)).tokensRequired;
  } catch (error) {
    // Restoring a folder needs no admin token.
    if (hasCode(error, 'FORBIDDEN')) {
      return true;
    }
    throw error;
  }
}
