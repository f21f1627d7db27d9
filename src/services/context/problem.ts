import type { ProblemCode } from '../../api/problems.js';

/** What a problem carries besides its code and its detail. */
export interface ProblemExtras {
  /** When a retry can succeed. Default: what is usual for the code. */
  readonly retryAfterSeconds?: number;
  /** Further members of the body. */
  readonly members?: Readonly<Record<string, unknown>>;
  /** Members that are JSON text already. A stored value goes here, because parsing it would rewrite its numbers. */
  readonly jsonMembers?: Readonly<Record<string, string>>;
}

/**
 * An error that is the answer to a request (RFC 9457). It has no stack: the client caused it, and the code identifies it.
 */
export class Problem extends Error {
  readonly retryAfterSeconds: number | null;
  readonly members: Readonly<Record<string, unknown>>;
  readonly jsonMembers: Readonly<Record<string, string>>;

  /**
   * @param code - Which error it is.
   * @param detail - What went wrong and what to do about it. It repeats nothing from the client but a key.
   */
  constructor(
    readonly code: ProblemCode,
    readonly detail: string,
    extras: ProblemExtras = {},
  ) {
    // To record a stack costs more than the rest of an answer.
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = 0;
    super(detail);
    Error.stackTraceLimit = stackTraceLimit;
    this.name = 'Problem';
    this.retryAfterSeconds = extras.retryAfterSeconds ?? null;
    this.members = extras.members ?? {};
    this.jsonMembers = extras.jsonMembers ?? {};
  }
}
