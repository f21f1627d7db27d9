import { acceptsConnections } from '../../shared/io/accepts-connections.js';
import { parseAddress } from '../../shared/lib/address.js';
import { isLaterEpoch } from '../../shared/rules/cluster-epoch.js';
import type { MemberClient } from '../client/member-client.js';

interface Member {
  readonly id: string;
  readonly httpAddr: string;
}

/** All that a member costs which is down and silent. */
const timeoutMs = 3000;

/**
 * Asks members whether they run in a cluster or a later epoch of it. Those that may do so count too: one that is loading its data, and
 * one that accepts connections but gives no status, because it is frozen or requires credentials that `client` lacks.
 *
 * @returns For each of them, its id and what it does.
 */
export async function runningMembers(
  client: MemberClient,
  clusterId: string,
  members: readonly Member[],
): Promise<string[]> {
  const describe = async ({ id, httpAddr }: Member): Promise<string[]> => {
    const address = parseAddress(httpAddr);
    const [status, isListening] = await Promise.all([
      client.status(httpAddr, { timeoutMs, signal: undefined }),
      address !== null && acceptsConnections(address, timeoutMs),
    ]);
    if (status === null) {
      return isListening
        ? [
            `${id} accepts connections at ${httpAddr}, but gives no status (if it needs TLS or a token, add --config, or --tls-dir and --root-token-file)`,
          ]
        : [];
    }
    const { clusterId: found, phase } = status.node;
    if (found === null) {
      return phase === 'starting' ? [`${id} is loading its data`] : [];
    }
    if (isLaterEpoch(found, clusterId)) {
      return [`${id} runs in the cluster of an earlier recovery`];
    }
    return found === clusterId ? [`${id} runs`] : [];
  };
  return (await Promise.all(members.map(describe))).flat();
}
