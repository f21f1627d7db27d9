import type { Scope } from '../../lifetime/scope.js';
import type { Cancel } from '../../runtime.js';
import { NodeSearch } from './node-search.js';
import type { Finding, SearchOptions } from './node-search.js';
import { ResponseTimes } from './response-times.js';

/** All lock waits of a client are checked together at this interval, so that they share a probe. */
const waitCheckMs = 5000;

/** A request that awaits its response. */
export interface Pending {
  readonly endpoint: URL;
  readonly kind: 'read' | 'write' | 'renewal' | 'wait';
  /** The earlier attempts of its call that stayed silent. Each doubles its allowance, so a call that is merely slow finishes in the end. */
  readonly silentAttempts: number;
  /** It may be lost, and a node that responds was found. */
  readonly onStalled: (finding: Finding) => void;
}

interface Tracked {
  readonly pending: Pending;
  allowedMs: number;
  cancelTimer?: Cancel;
}

/** The overdue requests at one endpoint. Its scope ends with the last of them. */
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
  private readonly createdMs: number;

  constructor(
    private readonly scope: Scope,
    private readonly options: SearchOptions,
  ) {
    this.search = new NodeSearch(scope, options);
    this.createdMs = scope.runtime.nowMs();
  }

  /** @returns What to call when the request has its response, or has failed. */
  track(pending: Pending): (isServed: boolean) => void {
    const { kind, silentAttempts } = pending;
    const { runtime } = this.scope;
    const sentMs = runtime.nowMs();
    const allowedMs = this.overdueMs(kind) * 2 ** silentAttempts;
    const tracked = { pending, allowedMs };
    this.tracked.add(tracked);
    this.schedule(tracked);
    return (isServed) => {
      this.forget(tracked);
      if (isServed && kind !== 'wait') {
        this.times[kind].note({ sentMs, respondedMs: runtime.nowMs() });
      }
    };
  }

  private overdueMs(kind: Pending['kind']): number {
    return this.times[kind === 'wait' ? 'write' : kind].overdueMs;
  }

  private schedule(tracked: Tracked): void {
    const { runtime } = this.scope;
    const isWait = tracked.pending.kind === 'wait';
    const ms = isWait ? waitCheckMs - ((runtime.nowMs() - this.createdMs) % waitCheckMs) : tracked.allowedMs;
    tracked.cancelTimer = runtime.setTimer(this.suspect.bind(this, tracked), ms);
  }

  private forget(tracked: Tracked): void {
    tracked.cancelTimer?.();
    this.tracked.delete(tracked);
    const suspicion = this.suspicions.get(tracked.pending.endpoint);
    if (suspicion?.overdue.delete(tracked) === true && suspicion.overdue.size === 0) {
      suspicion.scope.end();
    }
  }

  private suspect(tracked: Tracked): void {
    const suspicion = this.suspicions.get(tracked.pending.endpoint);
    if (suspicion === undefined) {
      void this.investigate(tracked);
    } else {
      suspicion.overdue.add(tracked);
    }
  }

  private async investigate(first: Tracked): Promise<void> {
    const scope = this.scope.child();
    const { endpoint: suspect, kind } = first.pending;
    const overdue = new Set([first]);
    this.suspicions.set(suspect, { scope, overdue });
    scope.own(() => this.suspicions.delete(suspect));
    // A process that was busy runs its timers before it reads its sockets, where the response may be waiting.
    await new Promise<void>((resolve) => {
      scope.runtime.afterTurn(resolve);
    });
    const found = await this.search.run({ scope, suspect, headStartMs: this.overdueMs(kind) / 2 });
    if (scope.isEnded) {
      return;
    }
    scope.end();
    for (const tracked of overdue) {
      this.schedule(tracked);
      tracked.allowedMs *= 2;
    }
    if (found !== null) {
      const { endpoint, finding } = found;
      this.options.endpoints.leave(suspect, endpoint);
      const stalled =
        finding === 'moved' ? [...this.tracked].filter(({ pending }) => pending.endpoint === suspect) : overdue;
      for (const { pending } of stalled) {
        pending.onStalled(finding);
      }
    }
  }
}
