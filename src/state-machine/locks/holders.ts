import { writePermissions } from '../auth/auth.js';
import type { AccessRefusal, Auth } from '../auth/auth.js';
import type { Actor, QueueEntryId } from '../commands/commands.js';
import { anonymousExpiryLevel, lockReleaseLevel } from '../commands/levels.js';
import { leaseText } from '../commands/lifetimes.js';
import type { Result } from '../commands/result-handlers.js';
import type { Keyspace, LockHolder, Mutation } from '../keyspace/index.js';
import type { Leases } from '../leases/leases.js';
import type { LogContext } from '../tables/log-context.js';
import type { Waiter } from './wait-queue.js';

/** Who holds the locks. A holder is the key `NAME/LEASE`, and the create revision of that key is its fencing token. */
export class Holders {
  private readonly keyspace: Keyspace;
  private readonly leases: Leases;
  private readonly auth: Auth;

  constructor(
    private readonly context: LogContext,
    features: { readonly keyspace: Keyspace; readonly leases: Leases; readonly auth: Auth },
  ) {
    ({ keyspace: this.keyspace, leases: this.leases, auth: this.auth } = features);
  }

  /** Null if the lock is free, or the lease of its holder has expired. */
  find(name: string): LockHolder | null {
    const { keyspace } = this;
    const key = keyspace.holders.keyOf(name);
    const lease = key === undefined ? null : keyspace.leaseOf(key);
    if (key === undefined || lease === null || this.leases.find(lease) === undefined) {
      return null;
    }
    return { key, lease, fence: keyspace.get(key)?.createRevision ?? 0 };
  }

  /**
   * Grants a lock that {@link find} reports as free. The expired lease of a former holder ends first.
   *
   * @returns False if the request brought its own lease, and that has ended.
   */
  grant(mutation: Mutation, request: Pick<Waiter, 'name' | 'lease' | 'ttlMs' | 'value' | 'owner'>): boolean {
    const { name, lease, ttlMs, value, owner } = request;
    const { keyspace, leases } = this;
    const isAlive = leases.find(lease) !== undefined;
    if (ttlMs === 0 && !isAlive) {
      return false;
    }
    const key = holderKey(request);
    const formerKey = keyspace.holders.keyOf(name);
    const expiredLease = formerKey === undefined ? null : keyspace.leaseOf(formerKey);
    mutation.setDeletionReason('expired');
    if (this.context.level >= anonymousExpiryLevel) {
      mutation.setAuthor('');
    }
    if (expiredLease !== null) {
      leases.endNow(mutation, expiredLease, key);
    }
    if (!isAlive) {
      leases.endNow(mutation, lease, key);
      leases.grantForLock(mutation, { id: lease, ttlMs, owner });
    }
    // A waiter gets the lock through somebody else's command.
    mutation.setAuthor(owner);
    mutation.putHolder(key, value, lease);
    return true;
  }

  /** Frees a lock. A lease that was created for this lock ends with it. */
  release(mutation: Mutation, holder: LockHolder): Result<'deleted'> {
    const isKept = this.context.level >= lockReleaseLevel && this.isLeaseBorrowed(holder);
    const deleted =
      !isKept && this.hasLockLease(holder) ? this.leases.end(mutation, holder.lease) : mutation.delete(holder.key);
    return { kind: 'deleted', revision: this.keyspace.revision, deleted };
  }

  /** Returns why an actor may not release a lock, or null: its lease would take along keys that the actor may not delete. */
  releaseRefusal(holder: LockHolder, actor: Actor | undefined): AccessRefusal | null {
    const { auth } = this;
    if (!auth.tokens.required || this.isLeaseBorrowed(holder)) {
      return null;
    }
    const refusal = auth.refusal(actor, writePermissions(this.dependentKeys(holder)));
    if (refusal === null) {
      return null;
    }
    // Only the owner of a lease may learn the names of its keys. Their byte order names the same key on every node.
    const orderedKeys = this.keyspace.leasedKeys(holder.lease).without(holder.key);
    return auth.refusal(actor, [{ lease: holder.lease }]) ?? auth.refusal(actor, writePermissions(orderedKeys));
  }

  /** Whether the lock was acquired with a lease that an earlier lock created and still uses. */
  isLeaseBorrowed(holder: LockHolder): boolean {
    const { keyspace } = this;
    for (const key of this.dependentKeys(holder)) {
      if (keyspace.holders.isHolder(key) && (keyspace.get(key)?.createRevision ?? 0) < holder.fence) {
        return true;
      }
    }
    return false;
  }

  private hasLockLease({ lease }: LockHolder): boolean {
    return this.leases.find(lease)?.isForLock === true;
  }

  /** The other keys of the holder's lease, if a lock created that lease. Their order differs between nodes. */
  private *dependentKeys(holder: LockHolder): Generator<string, void> {
    for (const key of this.hasLockLease(holder) ? this.keyspace.unorderedLeasedKeys(holder.lease) : []) {
      if (key !== holder.key) {
        yield key;
      }
    }
  }
}

export function holderKey({ name, lease }: QueueEntryId): string {
  return `${name}/${leaseText(lease)}`;
}
