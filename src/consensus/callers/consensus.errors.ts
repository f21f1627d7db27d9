import type { RemovalRefusal } from '../../raft/index.js';
import { replaceAdvice } from '../../shared/rules/replace-advice.js';

/** A request to consensus that did not succeed. `retryable`: the same request can succeed later. */
export abstract class ConsensusError extends Error {
  abstract readonly code: string;
  abstract readonly retryable: boolean;

  constructor(message: string, options?: ErrorOptions) {
    super(message, options);
    this.name = new.target.name;
  }
}

/** The node is still loading its data, or has no cluster yet. The request had no effect. */
export class StartingError extends ConsensusError {
  readonly code = 'STARTING';
  readonly retryable = true;
}

/** The node waits for its storage. It shares the code STARTING, which released clients retry at another node. */
export class AwaitingStorageError extends StartingError {}

/** The cluster has removed or replaced this node. The request had no effect. */
export class NoMemberError extends ConsensusError {
  readonly code = 'NO_MEMBER';
  readonly retryable = false;
}

/** No leader was found within the request's timeout. The request had no effect. */
export class NoLeaderError extends ConsensusError {
  readonly code = 'NO_LEADER';
  readonly retryable = true;
}

/** A limit on waiting or unapplied work is reached. The request had no effect. */
export class OverloadedError extends ConsensusError {
  readonly code = 'OVERLOADED';
  readonly retryable = true;
}

/** Less than the reserve of storage is free where it would be written. The request had no effect. */
export class StorageFullError extends ConsensusError {
  readonly code = 'STORAGE_FULL';
  readonly retryable = true;
}

/** The write was proposed and may or may not be applied, now or later. */
export class OutcomeUnknownError extends ConsensusError {
  readonly code = 'OUTCOME_UNKNOWN';
  readonly retryable = false;
}

/** The node is stopping. The request had no effect. */
export class ShuttingDownError extends ConsensusError {
  readonly code = 'SHUTTING_DOWN';
  readonly retryable = true;
}

/** The state asked for was not reached within the request's timeout; nothing changed. */
export class ReadTimeoutError extends ConsensusError {
  readonly code = 'TIMEOUT';
  readonly retryable = true;
}

/** Another change of the members is in progress. The request had no effect. */
export class ChangeInProgressError extends ConsensusError {
  readonly code = 'CHANGE_IN_PROGRESS';
  readonly retryable = true;
}

/** The change of the members contradicts the configuration. The request had no effect. */
export class MembershipConflictError extends ConsensusError {
  readonly code = 'CONFLICT';
  readonly retryable = false;
}

/** A change of the cluster has expired, or another one has overtaken it. The request had no effect. */
export class OutdatedChangeError extends ConsensusError {
  readonly code = 'EXPIRY_REJECTED';
  readonly retryable = false;
}

/** The member cannot be removed or replaced as things are. The request had no effect. */
export class RemovalRefusedError extends ConsensusError {
  readonly code = 'CONFLICT';
  readonly retryable = false;

  constructor(readonly reason: RemovalRefusal) {
    super(`the member stays: ${reason}`);
  }
}

/** The leadership transfer took too long. The former leader still leads, or another node than the one asked for. */
export class LeadershipNotTransferredError extends ConsensusError {
  readonly code = 'CONFLICT';
  readonly retryable = true;
}

/** The stored data contradict themselves: the node must not serve them. The message says what to do. */
export class CorruptStateError extends ConsensusError {
  readonly code = 'CORRUPT';
  readonly retryable = false;

  constructor(what: string, options?: ErrorOptions) {
    super(`${what}; ${replaceAdvice}`, options);
  }
}

/** The same sentence as in the errors of the storage. */
export function damagedData(what: string): CorruptStateError {
  return new CorruptStateError(`the stored data are damaged: ${what}`);
}

/** These data cannot be the first of a new epoch in the way that was asked for. Nothing was changed. */
export class RescueRefusedError extends ConsensusError {
  readonly code = 'RESCUE_REFUSED';
  readonly retryable = false;
}

/** A cluster that knows this node's id exists: an empty node must not found another. Nothing was changed. */
export class FoundingRefusedError extends ConsensusError {
  readonly code = 'FOUNDING_REFUSED';
  readonly retryable = false;
}
