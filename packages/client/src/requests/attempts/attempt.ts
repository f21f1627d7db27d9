import type { HttpAnswer } from '../../transport/transport.js';
import type { Call } from '../call.js';
import type { Deadline } from '../deadline.js';
import type { Verdict } from '../verdict.js';

/** Reads the body of a successful response. Null: the caller reads it later, without a limit on its duration. */
export type Parser = ((text: string, response: HttpAnswer) => unknown) | null;

/** One request of a call. */
export interface Attempt {
  readonly call: Call;
  readonly parser: Parser;
  readonly deadline: Deadline;
  readonly endpoint: URL;
  /** From 1. */
  readonly number: number;
  /** How many earlier attempts of the call have stalled or timed out. */
  readonly silentAttempts: number;
  /** By `Runtime.nowMs()`. */
  readonly sentMs: number;
  /** The value of `Raftdb-Expiry`; undefined for a read. */
  readonly expiry: string | undefined;
  /** The value of a token that can change. Default: the current one, which the sender gets. */
  readonly token?: string | undefined;
}

export type Result = Success | Failed;

export interface Success {
  readonly attempt: Attempt;
  readonly response: HttpAnswer;
  readonly body: unknown;
}

export interface Failed extends Verdict {
  readonly attempt: Attempt;
  /** Undefined if none has begun. */
  readonly response: HttpAnswer | undefined;
  /** The attempt cannot have taken effect before this time. */
  readonly effectiveFromMs: number;
  /** For how long an upload had signs of life from its node; 0 for other calls. */
  readonly aliveMs: number;
  /** The node has refused a token that is no longer the current one. */
  readonly isTokenReplaced?: boolean;
  /** It is probably lost, and a node that responds was found. It may still be open. */
  readonly isStalled?: boolean;
}
