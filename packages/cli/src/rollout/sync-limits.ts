import type { LimitStatus } from '../../../../src/shared/protocol/usage.js';
import { limitAmount } from '../../../../src/shared/rules/limit-amount.js';
import type { RaftdbClient } from '../../../client/src/index.js';
import { deleteLimit, limitReport, listLimits, OldNodeFailure, putLimit } from '../limits.js';

/** An entry of the chart's `prefixLimits`. */
export interface WantedLimit {
  readonly prefix: string;
  readonly maxBytes?: number | string;
  readonly maxKeys?: number;
}

/** Makes the chart's limits equal to its values. One that was set in another way stays, unless the values name its prefix. */
export async function syncLimits(
  client: RaftdbClient,
  wanted: readonly WantedLimit[],
  log: (line: string) => void,
): Promise<void> {
  const present = await listLimits(client).catch(noneBeforeUpgrade);
  // First, so that new ones have room.
  for (const { prefix, managed } of present) {
    if (managed && !wanted.some((limit) => limit.prefix === prefix)) {
      await deleteLimit(client, prefix);
      log(`Removed the limit of ${JSON.stringify(prefix)}`);
    }
  }
  for (const { prefix, maxBytes: size, maxKeys = null } of wanted) {
    const maxBytes = size === undefined ? null : limitAmount(String(size), 'bytes');
    const former = present.find((limit) => limit.prefix === prefix);
    if (former?.managed !== true || former.maxBytes !== maxBytes || former.maxKeys !== maxKeys) {
      log(limitReport(await putLimit(client, { prefix, maxBytes, maxKeys, managed: true })));
    }
  }
}

/** During a rollout, the job can meet a node of 0.8.0. Its cluster can have no limits. */
function noneBeforeUpgrade(error: unknown): readonly LimitStatus[] {
  if (error instanceof OldNodeFailure) {
    return [];
  }
  throw error;
}
