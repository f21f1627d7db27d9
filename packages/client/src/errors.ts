import type { ProblemCode } from '../../../src/api/problems.js';

/**
 * Why a request failed, for programs: the code of the server, or one of the client.
 *
 * - `UNREACHABLE`: no endpoint answered in time.
 * - `UNEXPECTED_ANSWER`: something that is not raftdb answered, such as a proxy.
 * - `PARSE_FAILED`: the `parse` of the option `json` threw for a valid response.
 */
export type ErrorCode = ProblemCode | 'UNREACHABLE' | 'UNEXPECTED_ANSWER' | 'PARSE_FAILED';

/** What is known about a failed request. */
export interface ErrorFacts {
  readonly code: ErrorCode;
  /** HTTP status; null: there was no answer. */
  readonly status: number | null;
  /** Whether a write may have taken effect all the same. False: nothing was changed. */
  readonly mayHaveHappened?: boolean;
  /** Under this id the log of the node has more. */
  readonly requestId?: string | null;
  /** Further members of the answer, such as `holder` of a lock or `oldest` revision. */
  readonly details?: Readonly<Record<string, unknown>>;
  readonly cause?: unknown;
}

/** A request that failed. */
export class RaftdbError extends Error {
  override readonly name = 'RaftdbError';
  readonly code: ErrorCode;
  readonly status: number | null;
  readonly mayHaveHappened: boolean;
  readonly requestId: string | null;
  readonly details: Readonly<Record<string, unknown>>;

  constructor(message: string, facts: ErrorFacts) {
    super(message, facts.cause === undefined ? undefined : { cause: facts.cause });
    this.code = facts.code;
    this.status = facts.status;
    this.mayHaveHappened = facts.mayHaveHappened ?? false;
    this.requestId = facts.requestId ?? null;
    this.details = facts.details ?? {};
  }
}

/** Whether an error has one of these codes. */
export function hasCode(error: unknown, ...codes: readonly ErrorCode[]): error is RaftdbError {
  return error instanceof RaftdbError && codes.includes(error.code);
}
