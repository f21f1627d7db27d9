import type { CoreWrite, Entry, HardState, InstanceId, LogIndex, NodeId } from '../../raft/index.js';

/** The node and the cluster that the data of a directory or schema belong to. */
export interface StoredIdentity {
  readonly nodeId: NodeId;
  /** Generated when the data were first opened. */
  readonly instanceId: InstanceId;
  /** Null until the node has bootstrapped or joined a cluster. */
  readonly clusterId: string | null;
  /** Number of starts on these data, this one included. Durable before {@link LogStore.open} resolves. */
  readonly bootNumber: number;
}

/** Everything that a restart reads back. */
export interface StoredLog {
  readonly identity: StoredIdentity;
  /** Null if nothing was ever written: the node is empty. */
  readonly hardState: HardState | null;
  /** Consecutive, lowest index first. Nothing else uses the memory of their `data`. */
  readonly entries: readonly Entry[];
}

/**
 * One atomic write: all of it is stored, or nothing.
 *
 * - `reset` replaces the whole log by the position of a snapshot that is already durable: every entry is removed, and
 *   the next one has index `reset.index + 1`. Null: the log stays.
 * - `entries` are consecutive. Stored entries at or above the first one's index are removed, then these are appended.
 * - `hardState` replaces the stored one. Null: the stored one stays.
 */
export type LogWrite = Pick<CoreWrite, 'reset' | 'entries' | 'hardState'>;

/** Changes nothing. */
export const emptyWrite: LogWrite = { reset: null, entries: [], hardState: null };

/** What the stored data can still reveal. */
export interface Protection {
  /** The id of their key; null if they are not encrypted. */
  readonly encryptionKey: string | null;
  /** Through which {@link LogStore.purge} has removed the rows. */
  readonly erasedIndex: LogIndex;
  /** Whether free space waits to be scrubbed. */
  readonly hasRemnants: boolean;
  /** For operators: each place that may hold erased or unencrypted data, with its remedy. */
  readonly remnants: readonly string[];
  /** Whether one of those stays until an operator acts. */
  readonly needsOperator: boolean;
}

/** Why a scrub has to wait. */
export interface Obstacle {
  /** The cause and the remedy. */
  readonly text: string;
  readonly needsOperator: boolean;
}

export const unprotected: Protection = {
  encryptionKey: null,
  erasedIndex: 0,
  hasRemnants: false,
  remnants: [],
  needsOperator: false,
};

export type OutageListener = (error: Error) => void;

/**
 * Stores the log and the hard state of one node, so that they survive crashes.
 *
 * Calls take effect in the order in which they were made, whether or not the caller waits between them.
 */
export abstract class LogStore {
  /** Called when the storage becomes unavailable between two calls. A call that meets an outage fails instead. */
  onOutage: OutageListener = () => undefined;

  /** As of the latest {@link convert}, {@link purge} or {@link scrub}; null before. */
  protection: Protection | null = null;

  /** The id that {@link setRival} has stored. Known after {@link open}. */
  rival: string | null = null;

  /** Where the opened data are, as operators know it; null for a data directory. */
  place(): string | null {
    return null;
  }

  /** Whether the database has got an asynchronous standby that the operator has not accepted. */
  hasAsyncStandby(): boolean {
    return false;
  }

  /**
   * Opens the data of `nodeId`, creates them if there are none, and counts the start.
   *
   * @throws StorageError if the data cannot be used, are damaged, come from a newer version, belong to another node or
   *   need another key.
   */
  abstract open(nodeId: NodeId): Promise<StoredLog>;

  /**
   * Rewrites the log and the snapshots if they have another key than the configured one, and scrubs what waits for that.
   * Call it between {@link open} and the first write, once the data are accepted: it keeps only the newest intact snapshot.
   */
  abstract convert(): Promise<void>;

  /** Durable when the promise resolves. A rejected write may or may not be stored: only {@link open} can tell. */
  abstract write(write: LogWrite): Promise<void>;

  /**
   * Stores the cluster that this node belongs to, together with `write`: both or neither. Afterwards only a later epoch
   * of the same cluster is accepted. Durable when the promise resolves.
   */
  abstract setClusterId(clusterId: string, write?: LogWrite): Promise<void>;

  /** Stores the id of another cluster that lists this node with other data, or forgets it. Durable when the promise resolves. */
  abstract setRival(clusterId: string | null): Promise<void>;

  /** Removes entries up to and including `index`; some of them may stay. Durable at some later time. */
  abstract compact(index: LogIndex): Promise<void>;

  /**
   * Removes every entry up to `index`, and every snapshot before it. {@link protection} says how far it got, and a repetition
   * continues from there.
   *
   * A durable snapshot must cover `index`, no earlier one of this node may be in progress, and the stored log must have
   * caught up with that snapshot or with `index`.
   *
   * @returns Whether a {@link scrub} is due, and nothing is known to prevent it. {@link protection} then changes only with that
   *   scrub, so that it never shows an erase whose remnants it does not explain.
   */
  abstract purge(index: LogIndex): Promise<boolean>;

  /**
   * Removes the remnants in the free space. Writes can wait meanwhile.
   *
   * @param ifLarge - Null if the cluster can spare this node. Otherwise a large table is left alone, for this reason.
   */
  abstract scrub(ifLarge: Obstacle | null): Promise<void>;

  /** Waits for the pending calls, then releases the data. */
  abstract close(): Promise<void>;
}
