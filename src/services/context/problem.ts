import type { ProblemCode } from '../../shared/protocol/problems.js';

/** What a problem carries besides its code and its detail. */
export interface ProblemExtras {
  /** The delay after which a retry can succeed. The default depends on the code. */
  readonly retryAfterSeconds?: number;
  /** Additional members of the response body. */
  readonly members?: Readonly<Record<string, unknown>>;
  /** Members that are already serialized. Use it for stored values, because parsing would rewrite their numbers. */
  readonly jsonMembers?: Readonly<Record<string, string>>;
}

/**
 * An error that is sent as the response to a request (RFC 9457). It has no stack trace: the client caused it, and the
 * code identifies it.
 */
export class Problem extends Error {
  readonly retryAfterSeconds: number | null;
  readonly members: Readonly<Record<string, unknown>>;
  readonly jsonMembers: Readonly<Record<string, string>>;

  /** @param detail - What went wrong and what to do about it. It echoes no client input except a key. */
  constructor(
    readonly code: ProblemCode,
    readonly detail: string,
    extras: ProblemExtras = {},
  ) {
    // Capturing a stack trace costs more than the rest of the response.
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
