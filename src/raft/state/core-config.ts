import { assert } from '../../lib/assert.js';
import type { InstanceId, NodeId } from './types.js';

/** The parameters of one core. Times are ticks of `tickMs` milliseconds. */
export interface CoreConfig {
  readonly nodeId: NodeId;
  readonly instanceId: InstanceId;
  /** Counts the starts of this node on its data, durably: numbers that must be unique contain it. */
  readonly bootNumber: number;
  /** Length of a tick in milliseconds: the step in which the time of the log grows. */
  readonly tickMs: number;
  /** T: a follower starts an election after a time without a leader that is drawn from [T, 2T). */
  readonly electionTimeoutTicks: number;
  /** Below half of T. */
  readonly heartbeatIntervalTicks: number;
  /** Ask whether an election can be won before the term is raised (Ongaro 2014 §9.6). */
  readonly preVote: boolean;
  /** A leader without contact with a quorum for T steps down, and a follower that has contact with a leader gives no vote (§4.2.3, §6.2). */
  readonly checkQuorum: boolean;
  /** Bytes of entries in one AppendEntries; a larger entry travels alone. */
  readonly appendBytesMax: number;
  /** Unanswered AppendEntries to one follower. */
  readonly inflightBatchesMax: number;
  /** Bytes of committed entries that are handed out for applying at a time; at least one entry. */
  readonly applyBytesMax: number;
  /** Bytes of the log in memory; above it proposals are refused. */
  readonly logBytesMax: number;
  /** Whether a command frees space: it may be appended when little storage is free. Pure. */
  readonly mayUseReserve: (command: Uint8Array) => boolean;
  /** Whether a command may be appended to a full log, within a sixteenth of its size. Pure. */
  readonly isUrgent: (command: Uint8Array) => boolean;
  /** Whether a command has room in a log that urgent commands have filled, and as what (`logLimits`). Pure. */
  readonly remedyOf: (command: Uint8Array) => 'purge' | 'revocation' | null;
  /** The cost of a bulk write; 0 for a command that is never held back. Pure. */
  readonly bulkCostOf: (command: Uint8Array) => number;
  /** A leader holds bulk writes back while those that it has not applied, or a voter not stored, cost this much. */
  readonly unappliedCostMax: number;
  /** A learner is promoted when it lags by at most this many entries. */
  readonly promoteLagEntriesMax: number;
  /** A changed commit index is stored after this time, with entries after half of it. */
  readonly commitPersistTicks: number;
}

/** @throws InvariantViolation when the numbers contradict each other; the settings were checked before. */
export function validateCoreConfig(config: CoreConfig): void {
  assert(config.nodeId !== '' && config.instanceId !== '', 'a node has an id and an instance id');
  assert(config.heartbeatIntervalTicks >= 1, 'a heartbeat takes at least one tick');
  assert(config.electionTimeoutTicks > 2 * config.heartbeatIntervalTicks, 'two heartbeats fit in an election timeout');
  assert(config.inflightBatchesMax >= 1 && config.appendBytesMax >= 1, 'at least one batch of one byte travels');
}

/** Names this process in the ids of its proposals, apart from every other node and start. */
export function proposalOrigin(config: Pick<CoreConfig, 'instanceId' | 'bootNumber'>): string {
  return `${config.instanceId}.${config.bootNumber}`;
}
