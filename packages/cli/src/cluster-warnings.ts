import { clockSkewMsMax, describeSkew } from '../../../src/shared/protocol/clock-skew.js';
import type { ClusterWarnings, NodeStatus, Warning } from '../../../src/shared/protocol/cluster.js';
import type { RaftdbClient } from '../../client/src/index.js';
import { inLine } from './output/escape.js';

/** A proxy that does not pass the route must not delay the status for the whole timeout. */
const timeoutMs = 3000;

/** The warnings of all members, or only those of the node if it cannot collect them. @param status - Has just arrived. */
export async function clusterWarnings(client: RaftdbClient, status: NodeStatus): Promise<ClusterWarnings> {
  const own = { warnings: status.warnings, unchecked: [], storage: [] };
  const aheadMs = Date.parse(status.time) - Date.now();
  const found: ClusterWarnings = await client
    .request<ClusterWarnings>('GET', '/cluster/warnings', { timeoutMs })
    .catch(() => own);
  const member = status.node.id;
  const isNamed = found.warnings.some((warning) => warning.code === 'CLOCK_SKEW' && warning.member === member);
  if (isNamed || Math.abs(aheadMs) <= clockSkewMsMax) {
    return found;
  }
  // The members cannot notice an error that all their clocks share.
  const detail = `its clock is ${describeSkew(aheadMs)} that of this machine. Synchronize the clocks`;
  return { ...found, warnings: [{ code: 'CLOCK_SKEW', member, detail }, ...found.warnings] };
}

export function warningLine({ code, member, detail }: Warning): string {
  return inLine(`${code} on ${member}: ${detail}`);
}
