import { accessRefusal } from './apply-rights.js';
import type { AccessRefusal } from './apply-rights.js';
import type { Actor } from './commands/commands.js';
import { fromOrderedForm, toOrderedForm } from './keyspace/records/key-order.js';
import type { LockHolder } from './keyspace/records/lock-holders.js';
import type { StoreState } from './state/store-state.js';

/** Why the actor may not release this lock: its lease would take along keys that the actor may not delete. */
export function releaseRefusal(state: StoreState, holder: LockHolder, actor: Actor | undefined): AccessRefusal | null {
  if (!state.rights.required || isLeaseBorrowed(state, holder)) {
    return null;
  }
  const refusalOf = (forms: readonly string[]): AccessRefusal | null =>
    accessRefusal(
      state,
      actor,
      forms.map((form) => ({ access: 'write', key: fromOrderedForm(form) })),
    );
  const forms = [...dependentForms(state, holder)];
  // Only a refusal needs the order: it names the same key on every node.
  const refusal = refusalOf(forms) && refusalOf(forms.sort());
  // Only the owner of a lease may learn the names of its keys.
  return refusal && (accessRefusal(state, actor, [{ lease: holder.lease }]) ?? refusal);
}

/** Whether the lock was taken with a lease that an earlier lock created and still uses. */
export function isLeaseBorrowed(state: StoreState, holder: LockHolder): boolean {
  const { keys } = state;
  for (const form of dependentForms(state, holder)) {
    if (
      keys.holders.isHolder(fromOrderedForm(form)) &&
      (keys.get(fromOrderedForm(form))?.createRevision ?? 0) < holder.fence
    ) {
      return true;
    }
  }
  return false;
}

/** The forms of the other keys of the holder's lease, if a lock created that lease. Their order differs between nodes. */
function* dependentForms({ leases, keys, lastTimeMs }: StoreState, holder: LockHolder): Generator<string, void> {
  if (leases.find(holder.lease, lastTimeMs)?.isForLock !== true) {
    return;
  }
  const holderForm = toOrderedForm(holder.key);
  for (const form of keys.lifetimes.inInsertionOrder(holder.lease)) {
    if (form !== holderForm) {
      yield form;
    }
  }
}
