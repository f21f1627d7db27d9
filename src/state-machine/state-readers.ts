import type { Auth } from './auth/auth.js';
import type { IdempotencyTable } from './idempotency/idempotency-table.js';
import type { Keyspace } from './keyspace/index.js';
import type { Leases } from './leases/leases.js';
import type { Locks } from './locks/locks.js';
import type { PrefixLimits } from './quota/prefix-limits.js';
import type { Quota } from './quota/quota.js';
import type { Schemas } from './schemas/schemas.js';
import type { State } from './state.js';

/*
 * What services may read. A snapshot replaces the whole state, so they must ask the store again in each turn and keep no part of it.
 */

/** What can be read while the store is busy. Sizes, expiry times and waiters may lag behind the command in progress. */
export interface LaggingState extends Readonly<
  Pick<State, 'timeMs' | 'memoryBytes' | 'nextExpiryMs' | 'rememberedResult'>
> {
  readonly keyspace: Pick<
    Keyspace,
    'revision' | 'oldestRevision' | 'keyCount' | 'history' | 'versionBytes' | 'runningTotal'
  >;
  readonly idempotency: Pick<IdempotencyTable, 'entryCount' | 'bytes' | 'memoryBytes' | 'nextExpiryMs'>;
  readonly quota: Pick<Quota, 'capacities' | 'usedBytes' | 'dataBytes'>;
  readonly limits: Pick<PrefixLimits, 'all'>;
  readonly schemas: Pick<Schemas, 'table'>;
  readonly leases: Pick<Leases, 'size' | 'find' | 'list'>;
  readonly auth: Pick<Auth, 'tokens' | 'refusal'>;
  readonly locks: Pick<Locks, 'waiter' | 'takeChangedWaiters'>;
}

/** The state with all changes of the latest command. Values are views, valid until the next change. */
export interface SettledState extends LaggingState {
  readonly keyspace: LaggingState['keyspace'] & Pick<Keyspace, KeyQuery | LeasedKeyQuery>;
  readonly auth: LaggingState['auth'] & Pick<Auth, 'renewalPermissions'>;
  readonly locks: LaggingState['locks'] & Pick<Locks, 'holder' | 'list' | 'describe' | 'firstWaiters'>;
}

type KeyQuery = 'horizonAfter' | 'get' | 'lifetimeOf' | 'current' | 'historyReader' | 'hasEarlierVersions';
type LeasedKeyQuery = 'leasedKeys' | 'leaseKeyCount' | 'leaseKeyLookups';
