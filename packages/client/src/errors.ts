import type { ProblemCode } from '../../../src/shared/protocol/problems.js';

/**
 * Why a request failed: a code of the server (`docs/reference/errors.md`), or one of these.
 *
 * - `UNREACHABLE`: no node responded in time.
 * - `UNEXPECTED_ANSWER`: the response did not come from raftdb, but for example from a proxy.
 * - `PARSE_FAILED`: the parser in the option `json` rejected a valid response.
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

/** The error of a failed request. */
export class RaftdbError extends Error {
  override readonly name = 'RaftdbError';
  /** Why the request failed. See {@link ErrorCode}. */
  readonly code: ErrorCode;
  /** The HTTP status, or null if there was no response. */
  readonly status: number | null;
  /**
   * Whether a failed write may have taken effect, or still can. See `docs/reference/retries.md`.
   *
   * It is false if the request was never sent, as after a failed DNS lookup, connection or TLS handshake. Browsers do
   * not reveal these causes, so there it is true in those cases too. It is also true for a write that fails with
   * `LOCK_LOST` because its lock was lost while it was in progress. You can rely on it only if no proxy repeats
   * requests.
   */
  readonly mayHaveHappened: boolean;
  /** The ID of the request in the node's log. */
  readonly requestId: string | null;
  /** Further fields of the response, such as the `holder` of a lock or the `oldest` revision. */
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

/** Returns whether an error is a {@link RaftdbError} with one of these codes. */
export function hasCode(error: unknown, ...codes: readonly ErrorCode[]): error is RaftdbError {
  return error instanceof RaftdbError && codes.includes(error.code);
}
