import type { CoreWrite, Entry, HardState, InstanceId, LogIndex, NodeId } from '../raft/index.js';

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

export type OutageListener = (error: Error) => void;

/**
 * Stores the log and the hard state of one node, so that they survive crashes.
 *
 * Calls take effect in the order in which they were made, whether or not the caller waits between them.
 */
export abstract class LogStore {
  /** Called when the storage becomes unavailable between two calls. A call that meets an outage fails instead. */
  onOutage: OutageListener = () => undefined;

  /** Where the opened data are, as operators know it; null for a data directory. */
  place(): string | null {
    return null;
  }

  /**
   * Opens the data of `nodeId`, creates them if there are none, and counts the start.
   *
   * @throws StorageError if the data cannot be used, are damaged, come from a newer version or belong to another node.
   */
  abstract open(nodeId: NodeId): Promise<StoredLog>;

  /** Durable when the promise resolves. A rejected write may or may not be stored: only {@link open} can tell. */
  abstract write(write: LogWrite): Promise<void>;

  /**
   * Stores the cluster that this node belongs to, together with `write`: both or neither. Afterwards only a later epoch
   * of the same cluster is accepted. Durable when the promise resolves.
   */
  abstract setClusterId(clusterId: string, write?: LogWrite): Promise<void>;

  /** Removes entries up to and including `index`; some of them may stay. Durable at some later time. */
  abstract compact(index: LogIndex): Promise<void>;

  /** Waits for the pending calls, then releases the data. */
  abstract close(): Promise<void>;
}
