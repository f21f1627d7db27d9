import { DeferredChanges } from '../keyspace/deferred-changes.js';
import { IdempotencyTable } from '../idempotency/idempotency-table.js';
import type { IdempotencyLimits } from '../idempotency/idempotency-table.js';
import { MemberCapacities } from '../quota/member-capacities.js';
import type { RestoreStaging, StagingPosition } from '../restore/restore-staging.js';
import { historyLevel, leaseLevel, lockAttemptsLevel, rightsLevel } from '../commands/levels.js';
import type { TransactionCondition } from '../commands/transactions.js';
import { History } from '../keyspace/history/history.js';
import type { ChangeContext, FrozenHistory } from '../keyspace/history/history.js';
import { LeaseTable } from '../leases/lease-table.js';
import { WaitQueue } from '../locks/wait-queue.js';
import type { Waiter } from '../locks/wait-queue.js';
import { Checksum, EntryHasher } from '../tables/state-checksum.js';
import { TokenTable } from '../auth/token-table.js';
import { VersionedMap } from '../keyspace/records/versioned-map.js';
import type { FrozenKeys } from '../keyspace/records/versioned-map.js';

/** Distinguishes the hash of the counters from those of the other parts of the state. */
const hashDomain = 3;

/** What was read in steps before the present command is decided. It saves time and changes no result. */
export interface Prepared {
  /** The cost of the keys that a put replaces. */
  readonly replacedBytes?: number;
  /** Whether the keys have the values that these conditions name. */
  readonly compared?: ReadonlyMap<TransactionCondition, boolean>;
}

/** The whole replicated state at one moment. */
export interface FrozenState extends Pick<StoreState, 'level' | 'revision' | 'lastTimeMs' | 'capacities'> {
  /** 16 hexadecimal digits. */
  readonly checksum: string;
  readonly keys: FrozenKeys;
  readonly idempotency: IdempotencyTable;
  /** Null below {@link historyLevel}. */
  readonly history: FrozenHistory | null;
  /** Null below {@link leaseLevel}. */
  readonly leases: LeaseTable | null;
  readonly places: readonly Waiter[];
  /** Null below {@link rightsLevel}. */
  readonly rights: TokenTable | null;
  readonly staging: { readonly position: StagingPosition; readonly keys: FrozenKeys } | null;
}

/** The whole replicated state. {@link FrozenState}, the checksum and the snapshot must contain every field. */
export class StoreState {
  /** Says which commands and formats all members can read, see `levelMax`. Never falls. */
  level = 0;
  /** Grows by one with each command that writes or deletes keys, by more with a restore or a rescue. Never falls. */
  revision = 0;
  /** Highest time of an applied command, in milliseconds of the log. */
  lastTimeMs = 0;
  keys = new VersionedMap();
  /** Empty below {@link historyLevel}. */
  readonly history = new History();
  /** Empty below {@link leaseLevel}. */
  leases = new LeaseTable();
  /** Requests that wait for locks. */
  readonly places = new WaitQueue();
  /** {@link TokenTable.none} below {@link rightsLevel}. */
  rights = TokenTable.none;
  /** Empty below `quotaLevel`. */
  capacities = MemberCapacities.none;
  idempotency: IdempotencyTable;
  /** The keys of a backup that are not active yet; null if no restore is in progress. */
  staging: RestoreStaging | null = null;

  /** The revision of all changes of the present command. */
  changeRevision = 0;
  /** Index of the entry of the present command. */
  entryIndex = 0;
  /** Idempotency key of the present command; empty if it has none. */
  requestKey = '';
  /** Name of the token of the present command; empty if it has none. */
  tokenName = '';
  change: ChangeContext = { revision: 0, timeMs: 0, tokenName: '', deletionKind: 3 };
  prepared: Prepared = {};
  readonly deferred = new DeferredChanges();

  constructor(limits: IdempotencyLimits) {
    this.idempotency = new IdempotencyTable(limits);
  }

  get hasHistory(): boolean {
    return this.level >= historyLevel;
  }

  get hasLeases(): boolean {
    return this.level >= leaseLevel;
  }

  get hasRights(): boolean {
    return this.level >= rightsLevel;
  }

  get hasLockAttempts(): boolean {
    return this.level >= lockAttemptsLevel;
  }

  /** The present command has changed so many keys. */
  noteChange(count: number): void {
    if (count > 0) {
      this.revision = this.changeRevision;
    }
  }

  /** Deletes a place. A request that never got its lock can ask anew with the same idempotency key. */
  giveUpPlace(place: Waiter): void {
    this.places.delete(place);
    if (place.phase !== 'granted') {
      this.idempotency.forgetLease(place.requestKey, place.lease);
    }
  }

  /** From now on the history records the changes of the present keys. */
  recordChanges(): void {
    this.keys.observer = this.history;
  }

  /** Begins a new history at the present revision, if the level allows one. */
  restartHistory(): void {
    if (this.hasHistory) {
      this.history.restart(this.revision);
      this.recordChanges();
    }
  }

  /** Copies no keys or values, so it takes very little time. */
  freeze(): FrozenState {
    const { level, revision, lastTimeMs, staging } = this;
    return {
      level,
      revision,
      lastTimeMs,
      capacities: this.capacities,
      checksum: this.checksum(),
      keys: this.keys.freeze(),
      idempotency: this.idempotency.clone(),
      history: this.hasHistory ? this.history.freeze() : null,
      leases: this.hasLeases ? this.leases.clone() : null,
      places: [...this.places.entries()],
      rights: this.hasRights ? this.rights : null,
      staging: staging && { position: staging.position, keys: staging.map.freeze() },
    };
  }

  /** 16 hexadecimal digits, equal for equal states. Takes constant time. */
  checksum(): string {
    const sum = new Checksum();
    const counters = new EntryHasher(hashDomain).number(this.revision).number(this.lastTimeMs);
    // Versions that know no levels compute the same checksum at level 0.
    sum.add((this.level === 0 ? counters : counters.number(this.level)).finish());
    sum.add(this.keys.checksum);
    sum.add(this.idempotency.checksum);
    if (this.hasHistory) {
      sum.add(this.history.checksum);
    }
    // Without leases, tokens and a quota these add nothing.
    sum.add(this.leases.checksum);
    sum.add(this.places.checksum);
    sum.add(this.rights.checksum);
    sum.add(this.capacities.checksum);
    if (this.staging !== null) {
      sum.add(this.staging.checksum);
    }
    return sum.hex();
  }
}
