import { assert } from '../../shared/lib/assert.js';

/** Number of a lease: at least 1, chosen at random by the node that was asked. */
export type LeaseId = number;

/** Hexadecimal digits of a lease, which has 53 bits. */
const leaseDigits = 14;

/** A lease as it appears in the keys of holders, and as clients see it. */
export function leaseText(id: LeaseId): string {
  return id.toString(16).padStart(leaseDigits, '0');
}

/** A key goes when its lease ends, or this long after its last write. Needs `leaseLevel`. */
export type Lifetime = { readonly lease: LeaseId } | { readonly ttlMs: number };

/**
 * An existing key keeps its expiry, its lease, or its permanence. Needs `keptLifetimeLevel`: older programs refuse a
 * command with an unknown type of lifetime as a whole. Below that level, such a put in a batch fails alone.
 *
 * A client cannot do this by sending the remaining time again. That time is stale when the write is applied, so a busy
 * key would never expire, and a TTL cannot be shorter than a second. Sending the lease again needs permission for it.
 *
 * Single puts, batches and transactions share the encoding. The client needs it in transactions for keys that a proxy
 * would change in a path.
 */
export interface KeptLifetime {
  /** For a key that the put creates; undefined: it is permanent. */
  readonly ifCreated: Lifetime | undefined;
}

/** What a put says about the lifetime of its key. */
export type PutLifetime = Lifetime | KeptLifetime;

export function isKept(lifetime: PutLifetime | undefined): lifetime is KeptLifetime {
  return lifetime !== undefined && 'ifCreated' in lifetime;
}

/** What a read shows of a resolved lifetime. A key that has expired and is not deleted yet has no time left. */
export function shownLifetime(lifetime: PutLifetime | undefined): Lifetime | null {
  assert(!isKept(lifetime), 'a kept lifetime is resolved before its key is written');
  return lifetime !== undefined && 'ttlMs' in lifetime && lifetime.ttlMs < 0 ? { ttlMs: 0 } : (lifetime ?? null);
}

/** Most keys that one lease can have: they are deleted in one revision. */
export const keysPerLeaseMax = 10_000;
