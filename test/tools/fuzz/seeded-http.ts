import { jest } from '@jest/globals';
import { Random } from '../../../src/shared/lib/random.js';

let leaseIds = new Random(0);

// Lease ids decide the order of keys and of expiries, so a replay needs the same ones.
jest.unstable_mockModule('../../../src/services/lease/random-lease.js', () => ({
  randomLease: (): number => leaseIds.between({ from: 1, until: Number.MAX_SAFE_INTEGER }),
}));

/** The HTTP harness, with lease ids from {@link seedLeaseIds}. */
export const { defaultSettings, startHttp } = await import('../../support/http/http-harness.js');

export function seedLeaseIds(random: Random): void {
  leaseIds = random;
}
