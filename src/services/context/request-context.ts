import type { LogTime } from '../../api/expiry.js';
import { retentionMarginMs } from '../../api/retries.js';
import type { Expiry } from './expiry.js';
import type { Timeline } from './timeline.js';

/** Who makes a request, whatever protocol it came by. */
export interface Caller {
  /** Null: it has no token that this node knows. Read it again after a wait, since a lagging node can learn the token meanwhile. */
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
  /** Passes the time of its log entry on to the client, for the expiry of later requests. */
  recordLogTime?(time: LogTime): void;
  /** Whether the client has disconnected. */
  isGone(): boolean;
}

/** The token that a request has proven to have. It may have ended since: `Access` decides whether it is valid. */
export interface Client {
  readonly tokenId: string;
  /** For a JWT, its issuer and subject. */
  readonly tokenName: string;
  /** Digest of its secret. */
  readonly digest: string;
  /** The token id that its commands carry. */
  readonly actorId: string;
  /** For a JWT: the name of the token that it is bound to, and when the JWT expires, in milliseconds since 1970. */
  readonly jwt?: { readonly boundName: string; readonly endsMs: number };
}

/**
 * How long a write may queue on its way into the log, in all queues together. A retry that outlasted the record of its first attempt
 * would be applied again. The last third of the margin is left for the network and for the leader's window.
 */
export const queueMsMax = (retentionMarginMs * 2) / 3;

/** When the time of a request is over. Everything that the request waits for shares it. */
export class Deadline {
  private readonly startMs: number;

  /** @param spentMs - The part of `totalMs` that has passed already. */
  constructor(
    private readonly totalMs: number,
    { spentMs = 0 } = {},
  ) {
    this.startMs = performance.now() - spentMs;
  }

  /** Milliseconds that are left, at least 1. */
  get timeoutMs(): number {
    return this.leftOf(this.totalMs);
  }

  /** The part of them for which a write may still queue. */
  get queueMs(): number {
    return this.leftOf(Math.min(this.totalMs, queueMsMax));
  }

  private leftOf(ms: number): number {
    return Math.max(1, this.startMs + ms - performance.now());
  }
}

/** The same call with a new deadline, for one step of a long request. The step expires only if it is given an expiry. */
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
