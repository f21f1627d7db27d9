import type { Scope } from '../../lifetime/scope.js';
import type { Cancel } from '../../runtime.js';
import { NodeSearch } from './node-search.js';
import type { Finding, SearchOptions } from './node-search.js';
import { ResponseTimes } from './response-times.js';
import { Uplink } from './uplink.js';
import type { Transfer } from './uplink.js';

/** All lock waits of a client are checked together at this interval, so that they share a probe. */
const waitCheckMs = 5000;

/**
 * So many retries of a call get no more time than its first attempt, since a load balancer may choose the failed node again. Each further
 * one gets twice as much, so that a call which is merely slow finishes in the end.
 */
const quickRetries = 2;

export type Ending = 'served' | 'failed' | 'aborted';

/** A request that awaits its response. */
export interface Pending {
  readonly endpoint: URL;
  readonly timing: 'read' | 'write' | 'renewal' | 'wait';
  readonly bodyBytes: number;
  /** The earlier attempts of its call that stayed silent. */
  readonly silentAttempts: number;
  /** False once a copy races it. Its response still counts towards the usual response time. */
  readonly needsSearch: () => boolean;
  /** It may be lost, and a node that responds was found. */
  readonly onSuspected: (finding: Finding, mayBeUploading: boolean) => void;
}

interface Tracked {
  readonly pending: Pending;
  readonly sentMs: number;
  readonly transfer: Transfer | null;
  allowedMs: number;
  cancelTimer?: Cancel;
}

/** The overdue requests at one endpoint. Its scope is that of their search. */
interface Suspicion {
  readonly scope: Scope;
  readonly overdue: Set<Tracked>;
}

/** Notices overdue responses, and moves the client away from a node that has failed without closing its connections (ADR 37). */
export class Failover {
  private readonly search: NodeSearch;
  private readonly tracked = new Set<Tracked>();
  private readonly suspicions = new Map<URL, Suspicion>();
  private readonly times = { read: new ResponseTimes(), write: new ResponseTimes(), renewal: new ResponseTimes() };
  private readonly uplink = new Uplink();
  private readonly createdMs: number;
  private servedMs = -Infinity;
  /** Since when the program has aborted all requests before their responses, as short deadlines do at a frozen node. */
  private abortedSinceMs: number | null = null;

  constructor(
    private readonly scope: Scope,
    private readonly options: SearchOptions,
  ) {
    this.search = new NodeSearch(scope, options);
    this.createdMs = scope.runtime.nowMs();
  }

  /** @returns What to call when the request has its response, or has failed. */
  track(pending: Pending): (ending: Ending) => void {
    const { timing, bodyBytes, silentAttempts } = pending;
    const sentMs = this.scope.runtime.nowMs();
    const allowedMs = this.overdueMs(timing) * 2 ** Math.max(0, silentAttempts - quickRetries);
    const tracked = { pending, sentMs, transfer: this.uplink.begin({ bytes: bodyBytes, sentMs }), allowedMs };
    this.tracked.add(tracked);
    this.schedule(tracked, Math.max(0, (this.abortedSinceMs ?? sentMs) - sentMs + allowedMs));
    return this.forget.bind(this, tracked);
  }

  private overdueMs(timing: Pending['timing']): number {
    return this.times[timing === 'wait' ? 'write' : timing].overdueMs;
  }

  private schedule(tracked: Tracked, afterMs: number): void {
    const { runtime } = this.scope;
    const isWait = tracked.pending.timing === 'wait';
    const ms = isWait ? waitCheckMs - ((runtime.nowMs() - this.createdMs) % waitCheckMs) : afterMs;
    tracked.cancelTimer = runtime.setTimer(this.suspect.bind(this, tracked), ms);
  }

  private forget(tracked: Tracked, ending: Ending): void {
    const { pending, sentMs, transfer } = tracked;
    tracked.cancelTimer?.();
    this.tracked.delete(tracked);
    if (transfer !== null) {
      this.uplink.end(transfer, ending === 'served', this.scope.runtime.nowMs());
    }
    if (pending.timing !== 'wait' && ending === 'served') {
      this.servedMs = this.scope.runtime.nowMs();
      this.abortedSinceMs = null;
      this.times[pending.timing].note({ sentMs, respondedMs: this.servedMs });
    } else if (pending.timing !== 'wait' && ending === 'aborted' && this.servedMs <= sentMs) {
      this.abortedSinceMs ??= sentMs;
    }
    const suspicion = this.suspicions.get(pending.endpoint);
    if (suspicion?.overdue.delete(tracked) === true) {
      this.release(suspicion);
    }
  }

  /** A search ends with its last request. After an abort it goes on for a while, or the next call would meet the same silence. */
  private release({ scope, overdue }: Suspicion): void {
    const endIfUnused = (): void => {
      if (overdue.size === 0) {
        scope.end();
      }
    };
    if (this.abortedSinceMs === null) {
      endIfUnused();
    } else {
      scope.setTimer(endIfUnused, this.options.attemptMs);
    }
  }

  private suspect(tracked: Tracked): void {
    if (!tracked.pending.needsSearch()) {
      return;
    }
    const suspicion = this.suspicions.get(tracked.pending.endpoint);
    if (suspicion === undefined) {
      void this.investigate(tracked);
    } else {
      suspicion.overdue.add(tracked);
    }
  }

  private async investigate(first: Tracked): Promise<void> {
    const scope = this.scope.child();
    const { endpoint: suspect, timing } = first.pending;
    const overdue = new Set([first]);
    this.suspicions.set(suspect, { scope, overdue });
    scope.own(() => this.suspicions.delete(suspect));
    // A process that was busy runs its timers before it reads its sockets, where the response may be waiting.
    await new Promise<void>((resolve) => {
      scope.runtime.afterTurn(resolve);
    });
    const found = await this.search.run({ scope, suspect, headStartMs: this.overdueMs(timing) / 2 });
    if (scope.isEnded) {
      return;
    }
    scope.end();
    this.abortedSinceMs = null;
    const nowMs = scope.runtime.nowMs();
    for (const tracked of overdue) {
      this.schedule(tracked, Math.min(tracked.allowedMs, this.uplink.leftMs(tracked.transfer, nowMs) || Infinity));
      tracked.allowedMs *= 2;
    }
    if (found !== null) {
      const { endpoint, finding } = found;
      this.options.endpoints.leave(suspect, endpoint);
      const suspected =
        finding === 'moved' ? [...this.tracked].filter(({ pending }) => pending.endpoint === suspect) : overdue;
      for (const { pending, transfer } of suspected) {
        pending.onSuspected(finding, this.uplink.leftMs(transfer, nowMs) > 0);
      }
    }
  }
}
