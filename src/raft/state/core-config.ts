import { assert } from '../../shared/lib/assert.js';
import type { InstanceId, NodeId } from './types.js';

/** The parameters of one core. Times are ticks of `tickMs` milliseconds. */
export interface CoreConfig {
  readonly nodeId: NodeId;
  readonly instanceId: InstanceId;
  /** Durable count of this node's starts on its data directory. Part of the ids that must be unique across restarts. */
  readonly bootNumber: number;
  /** Length of a tick in milliseconds, which is also the step by which log time advances. */
  readonly tickMs: number;
  /** T: a follower starts an election after a random time in [T, 2T) without contact with a leader. */
  readonly electionTimeoutTicks: number;
  /** Less than T / 2. */
  readonly heartbeatIntervalTicks: number;
  /** Ask whether an election can be won before the term is raised (Ongaro 2014 §9.6). */
  readonly preVote: boolean;
  /**
   * A leader steps down after T without contact with a quorum, and a follower that is in contact with a leader grants
   * no vote (§4.2.3, §6.2).
   */
  readonly checkQuorum: boolean;
  /** Maximum bytes of entries in one AppendEntries; a larger entry is sent alone. */
  readonly appendBytesMax: number;
  /** Maximum number of unacknowledged AppendEntries per follower. */
  readonly inflightBatchesMax: number;
  /** Maximum bytes of committed entries in one `Ready`; a larger entry is delivered alone. */
  readonly applyBytesMax: number;
  /** Size of the in-memory log, in bytes, above which ordinary proposals are refused (see `logLimits`). */
  readonly logBytesMax: number;
  /** Whether a command frees space, and so may be appended when storage is low. Pure. */
  readonly mayUseReserve: (command: Uint8Array) => boolean;
  /** Whether a command may be appended to a full log, exceeding `logBytesMax` by up to a sixteenth. Pure. */
  readonly isUrgent: (command: Uint8Array) => boolean;
  /** Which of the `logLimits` above `urgent` applies to a command; null if none does. Pure. */
  readonly remedyOf: (command: Uint8Array) => 'purge' | 'revocation' | null;
  /** The cost of a bulk write; 0 for a command that is never held back. Pure. */
  readonly bulkCostOf: (command: Uint8Array) => number;
  /** A leader holds back bulk writes while this much cost is in flight: not yet applied by it or stored by a voter. */
  readonly unappliedCostMax: number;
  /** A learner is promoted when it lags by at most this many entries. */
  readonly promoteLagEntriesMax: number;
  /** A changed commit index is persisted after this delay, or after half of it if entries are being written anyway. */
  readonly commitPersistTicks: number;
}

/**
 * @throws InvariantViolation if the values are inconsistent, which validation of the settings has already ruled out.
 */
export function validateCoreConfig(config: CoreConfig): void {
  assert(config.nodeId !== '' && config.instanceId !== '', 'a node has an id and an instance id');
  assert(config.heartbeatIntervalTicks >= 1, 'a heartbeat takes at least one tick');
  assert(config.electionTimeoutTicks > 2 * config.heartbeatIntervalTicks, 'two heartbeats fit in an election timeout');
  assert(config.inflightBatchesMax >= 1 && config.appendBytesMax >= 1, 'at least one batch of one byte travels');
}

/** The `origin` in the ids of this process's proposals. Unique across nodes and restarts. */
export function proposalOrigin(config: Pick<CoreConfig, 'instanceId' | 'bootNumber'>): string {
  return `${config.instanceId}.${config.bootNumber}`;
}
