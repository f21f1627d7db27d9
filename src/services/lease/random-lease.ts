import { randomBytes } from 'node:crypto';
import type { LeaseId } from '../../state-machine/index.js';

/** Chosen at random, so that nobody renews the lease of another by a slip. */
export function randomLease(): LeaseId {
  return Math.max(1, Number(randomBytes(8).readBigUInt64BE() >> 11n));
}
