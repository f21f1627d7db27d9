import type { RequestFault } from '../faults/request-faults.js';
import type { Endpoint } from '../kernel/endpoint.js';
import type { VirtualClock } from '../kernel/virtual-clock.js';

/** Of each direction between a program and a node. */
export const latencyMsMax = 20;

/** A healthy cluster responds within this time, also on a new connection. */
export const responseMsMax = 4 * latencyMsMax + 100;

export interface ServerRequest {
  readonly method: string;
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  /** Null also for an upload. */
  readonly body: string | null;
}

/** A request and its response, as the sender saw them. */
export class Exchange {
  readonly sentMs: number;
  /** Infinity while it is open. A stream counts as ended when its response begins. */
  endedMs = Infinity;
  /** Null until the response begins. */
  status: number | null = null;
  /** Null until its first bytes are written. */
  endpoint: Endpoint | null = null;
  /** The one that is aimed at it. */
  fault: RequestFault | null = null;
  /** Whether a fault was aimed at it, or has broken its connection. */
  isHit = false;
  /** Whether the fault `refuseRecords` has hit it. */
  isRefusedForGood = false;
  /** The longest time that it can have taken to reach the log. */
  requestDelayMs = 0;

  /** @param lagMs - By how much a slow store delays the response. */
  constructor(
    private readonly clock: VirtualClock,
    readonly sender: string,
    readonly request: ServerRequest,
    readonly lagMs: number,
  ) {
    this.sentMs = clock.nowMs;
  }

  get isLockWait(): boolean {
    return this.request.method === 'POST' && this.request.path.startsWith('/lock/');
  }

  /** After many invalid tokens, a node responds with 429 instead. Only a keepalive tells that apart from a rate limit. */
  get isTokenRefused(): boolean {
    return this.status === 401 || (this.status === 429 && this.request.path.endsWith('/keepalive'));
  }

  /** Whether anything but {@link lagMs} has kept it from succeeding at once. A fault of the cluster shows as a delay or a 5xx status. */
  get isDisturbed(): boolean {
    const tookMs = Math.min(this.endedMs, this.clock.nowMs) - this.sentMs;
    return this.isHit || (this.status ?? 0) >= 500 || (!this.isLockWait && tookMs > this.lagMs + responseMsMax);
  }
}
