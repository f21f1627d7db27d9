import type { Item } from '../../../../src/shared/protocol/answers.js';

/** Of an item of the current state. One that was read at a revision shows neither its lease nor its TTL. */
export function lifetimeOf({ lease, remainingMs }: Item): 'permanent' | 'expiring' {
  return lease === undefined && remainingMs === undefined ? 'permanent' : 'expiring';
}
