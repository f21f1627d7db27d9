import { Problem } from './problem.js';

/**
 * The error for credentials that are expired or not yet valid. It includes the node's time, because the node's clock
 * may be wrong.
 */
export function timeRefusal(reason: string): Problem {
  const nodeTime = new Date(Date.now()).toISOString();
  const detail = `${reason} The node's clock reads ${nodeTime}. Nothing was changed.`;
  return new Problem('UNAUTHENTICATED', detail, { members: { nodeTime } });
}
