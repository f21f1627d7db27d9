import { Problem } from './problem.js';

/** Refuses credentials that are not valid at this time. It names the time, since the clock of this node may be what is wrong. */
export function timeRefusal(reason: string): Problem {
  const nodeTime = new Date(Date.now()).toISOString();
  const detail = `${reason} The node's clock reads ${nodeTime}. Nothing was changed.`;
  return new Problem('UNAUTHENTICATED', detail, { members: { nodeTime } });
}
