import type { LogTime } from '../../shared/protocol/expiry.js';
import { retentionMarginMs } from '../../shared/protocol/retries.js';
import type { Expiry } from './expiry.js';
import type { Timeline } from './timeline.js';

/** The sender of a request, independent of the protocol. */
export interface Caller {
  /**
   * Null if the request has no token that this node knows. Read it again after a wait, because a lagging node can learn
   * of the token in the meantime.
   */
  readonly client: Client | null;
  /** The network address of the client. */
  readonly address: string;
  /** Names the request in logs, such as `PUT /key`. It contains no key. */
  readonly operation: string;
}

/** One request to a service. */
export interface RequestContext extends Caller {
  readonly deadline: Deadline;
  /** Undefined unless requests are logged or traced. */
  readonly timeline?: Timeline | undefined;
  /** Undefined if the request never expires. */
  readonly expiry?: Expiry | undefined;
  /** Reports the time of the request's log entry to the client, which uses it for the expiry of later requests. */
  recordLogTime?(time: LogTime): void;
  /** Whether the client has disconnected. */
  isGone(): boolean;
}

/** The token that authenticated a request. It may have expired or been revoked since: `Access` checks that. */
export interface Client {
  readonly tokenId: string;
  /** For a JWT, its issuer and subject. */
  readonly tokenName: string;
  /** Digest of its secret. */
  readonly digest: string;
  /** The token id that its commands carry. */
  readonly actorId: string;
  /** For a JWT, the name of the token that it is bound to, and the JWT's expiry in Unix milliseconds. */
  readonly jwt?: { readonly boundName: string; readonly endsMs: number };
}

/**
 * Maximum total time that a write may spend in queues before it reaches the log. A retry that outlasted the idempotency
 * record of its first attempt would be applied again. The last third of the margin is left for the network and for the
 * leader's window.
 */
export const queueMsMax = (retentionMarginMs * 2) / 3;

/** The time limit of a request, shared by everything that the request waits for. */
export class Deadline {
  private readonly startMs: number;

  /** @param spentMs - The part of `totalMs` that has passed already. */
  constructor(
    private readonly totalMs: number,
    { spentMs = 0 } = {},
  ) {
    this.startMs = performance.now() - spentMs;
  }

  /** The remaining time, at least 1 ms. */
  get timeoutMs(): number {
    return this.leftOf(this.totalMs);
  }

  /** The part of the remaining time that a write may still spend in queues. */
  get queueMs(): number {
    return this.leftOf(Math.min(this.totalMs, queueMsMax));
  }

  private leftOf(ms: number): number {
    return Math.max(1, this.startMs + ms - performance.now());
  }
}

/** Copies a context with a new deadline, for one step of a long request. The copy does not inherit the expiry. */
export function withTimeout(context: RequestContext, timeoutMs: number, expiry?: Expiry): RequestContext {
  return {
    get client() {
      return context.client;
    },
    address: context.address,
    operation: context.operation,
    deadline: new Deadline(timeoutMs),
    expiry,
    timeline: context.timeline,
    isGone: () => context.isGone(),
  };
}
