import { accessRefusal } from './apply-rights.js';
import type { AccessRefusal } from './apply-rights.js';
import type { Actor } from './commands/commands.js';
import { fromOrderedForm } from './records/key-order.js';
import type { LockHolder } from './records/lock-holders.js';
import type { StoreState } from './state/store-state.js';

/** Why the actor may not release this lock: its lease would take along keys that the actor may not delete. */
export function releaseRefusal(state: StoreState, holder: LockHolder, actor: Actor | undefined): AccessRefusal | null {
  if (!state.rights.required || isLeaseBorrowed(state, holder)) {
    return null;
  }
  const needs = dependentKeys(state, holder).map((key) => ({ access: 'write', key }) as const);
  const refusal = accessRefusal(state, actor, needs);
  // Only the owner of a lease may learn the names of its keys.
  return refusal && (accessRefusal(state, actor, [{ lease: holder.lease }]) ?? refusal);
}

/** Whether the lock was taken with a lease that an earlier lock created and still uses. */
export function isLeaseBorrowed(state: StoreState, holder: LockHolder): boolean {
  const { keys } = state;
  return dependentKeys(state, holder).some(
    (key) => keys.extraOf(key)?.isHolder === true && (keys.get(key)?.createRevision ?? 0) < holder.fence,
  );
}

/** The other keys of the holder's lease, in byte order, if a lock created that lease. */
function dependentKeys({ leases, keys, lastTimeMs }: StoreState, holder: LockHolder): string[] {
  const forms = leases.find(holder.lease, lastTimeMs)?.isForLock === true ? keys.lifetimes.withLease(holder.lease) : [];
  return forms.map(fromOrderedForm).filter((key) => key !== holder.key);
}
