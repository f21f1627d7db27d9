/** What the HTTP interface answers. Values are of the type that the caller expects them to have. */

/** A key with its value and revisions. */
export interface Item<Value = unknown> {
  readonly key: string;
  readonly value: Value;
  readonly createRevision: number;
  readonly modRevision: number;
  /** Number of writes since the key was created, from 1. */
  readonly version: number;
  /** The lease with which the key goes; missing: it has none. */
  readonly lease?: string;
  /** Milliseconds until the key expires, updated about once a second. Missing unless it has a `ttl`. */
  readonly remainingMs?: number;
}

export interface Page<Value = unknown> {
  readonly items: readonly Item<Value>[];
  /** `after` of the next page; null: this is the last one. */
  readonly next: string | null;
  readonly revision: number;
}

/** A page of a listing with a delimiter. `items` has only the keys that are in no folder. */
export interface FolderPage<Value = unknown> extends Page<Value> {
  /** The folders, in byte order. Each begins with the prefix and ends with the delimiter. */
  readonly prefixes: readonly string[];
}

/** A page of a listing with `markExpiring`, as JSON carries it. */
export interface MarkedPage extends Page {
  readonly items: readonly (Item & { readonly encoding?: 'base64'; readonly expiring?: true })[];
  /** With `markErased`: the keys that are unknown at the revision. */
  readonly erased?: readonly string[];
}

/** A permanent key that no longer exists, with the change that deleted it. */
export interface Deletion extends Pick<PastChange, 'revision' | 'time' | 'token'> {
  readonly key: string;
}

/** A page of a listing with `deleted`. */
export interface DeletionPage extends Omit<Page, 'items'> {
  readonly deletions: readonly Deletion[];
}

export interface Count {
  readonly count: number;
  readonly revision: number;
}

export interface Written {
  readonly revision: number;
}

export interface Incremented extends Written {
  /** The sum. */
  readonly value: number;
  /** The remaining time to live, if the key has a TTL. From feature level 10. */
  readonly remainingMs?: number;
}

export interface Erased {
  /** The oldest revision at which this key can be read. */
  readonly oldest: number;
  /** A member has removed the values from its storage once its `erasedIndex` has reached this. */
  readonly index: number;
  /**
   * Whether the key exists, has a change in the history or a lasting version, or was erased within the history. If not, check its
   * spelling; the members clean their storage either way. Missing below feature level 10.
   */
  readonly known?: boolean;
}

export interface Deleted extends Written {
  /** How many keys there were. */
  readonly deleted: number;
}

/** One change of a key. */
export type Change<Value = unknown> =
  | ({ readonly type: 'put'; /** With `previous`: the former value. */ readonly previous?: Value } & Item<Value>)
  | {
      readonly type: 'delete';
      readonly key: string;
      readonly reason: 'deleted' | 'expired' | 'revoked';
      readonly previous?: Value;
    };

/** A change in the history of a key. */
export interface PastChange<Value = unknown> extends Partial<Omit<Item<Value>, 'key'>> {
  readonly revision: number;
  readonly type: 'put' | 'delete';
  readonly reason?: 'deleted' | 'expired' | 'revoked';
  /** Time of day by the clock of the leader; null: it is not known. */
  readonly time: string | null;
  /** Name of the token that made the change; null: it is not known. */
  readonly token: string | null;
}

export interface History<Value = unknown> {
  readonly changes: readonly PastChange<Value>[];
  /** `before` of the next page; null: this is the last one. */
  readonly next: number | null;
  readonly revision: number;
}

/** One line of a watch. */
export type WatchLine<Value = unknown> =
  | {
      readonly event: 'change';
      readonly revision: number;
      /** Whether more changes of this revision follow. */
      readonly more?: true;
      readonly changes: readonly Change<Value>[];
    }
  | { readonly event: 'synced' | 'progress' | 'gone'; readonly revision: number }
  | { readonly event: 'holder'; readonly revision: number; readonly holder: Holder<Value> | null }
  | { readonly event: 'end'; readonly revision: number; readonly reason: string };

export interface Lease {
  readonly lease: string;
  readonly ttlMs: number;
}

export interface LeaseStatus extends Lease {
  readonly remainingMs: number;
}

export interface ListedLease extends LeaseStatus {
  readonly keyCount: number;
  /** Name of the token that owns the lease. */
  readonly token: string | null;
}

export interface LeaseDetails extends LeaseStatus {
  readonly keys: readonly string[];
}

export interface LeasePage {
  readonly leases: readonly ListedLease[];
  /** `after` of the next page; null: this is the last one. */
  readonly next: string | null;
}

export interface Lock extends Lease {
  readonly name: string;
  readonly fence: number;
  /** The time of the lease counts from the sending of the request plus this. */
  readonly waitedMs: number;
}

/** Who holds a lock. */
export interface Holder<Value = unknown> {
  readonly name: string;
  readonly fence: number;
  readonly value: Value;
}

export interface LockStatus<Value = unknown> extends Holder<Value>, Lease {
  readonly remainingMs: number;
  /** Time since the lock was acquired; null if the node does not know it. */
  readonly heldMs: number | null;
  /** Name of the token that owns the lease. */
  readonly token: string | null;
  readonly waiters: number;
}

/** A request that waits for a lock. */
export interface LockWaiter<Value = unknown> {
  /** Name of the token of the request. */
  readonly token: string | null;
  readonly value: Value;
}

export interface LockWithQueue<Value = unknown> extends LockStatus<Value> {
  /** The first waiters, in the order in which they get the lock. */
  readonly queue: readonly LockWaiter<Value>[];
}

export interface LockPage<Value = unknown> {
  readonly locks: readonly LockStatus<Value>[];
  /** `after` of the next page; null: this is the last one. */
  readonly next: string | null;
  readonly revision: number;
}

/** A backup that was restored. */
export interface Restored extends Written {
  readonly keys: number;
  /** Keys that had a lease, or whose TTL has expired or is unknown. A retry counts them again. */
  readonly leftOut: number;
}

/** The body of an error. */
export interface ProblemBody {
  readonly title: string;
  readonly status: number;
  readonly detail: string;
  readonly code: string;
  readonly requestId: string;
}
