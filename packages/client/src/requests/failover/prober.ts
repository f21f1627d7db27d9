import type { Scope } from '../../lifetime/scope.js';
import type { ScopedTransport } from '../../transport/transport.js';
import { objectIn } from '../verdict.js';
import { LookupGuard } from './lookup-guard.js';

/** A client may send this many probes in a row, and regains one in each interval. */
const budget = { count: 10, intervalMs: 500 };

export interface ProbeOptions {
  readonly transport: ScopedTransport;
  readonly headers: Readonly<Record<string, string>>;
  /** The time limit of a probe. */
  readonly attemptMs: number;
  /** Whether the transport may start a DNS lookup for each connection. */
  readonly repeatsLookups: boolean;
}

/** `degraded`: another member has failed. `unsupported`: a proxy refuses the route, or a restored cluster of 0.8.0 ignores expiries. */
export type ProbeOutcome = 'healthy' | 'degraded' | 'unsupported' | 'failed';

/** Sends the `GET /probe` requests of one client. */
export class Prober {
  /** The probes that await their responses, with their endpoints. */
  private readonly open = new Map<Scope, URL>();
  /** When the whole budget is available again. */
  private refilledMs = -Infinity;
  private readonly guard: LookupGuard | null;

  constructor(
    private readonly scope: Scope,
    private readonly options: ProbeOptions,
  ) {
    this.guard = options.repeatsLookups ? new LookupGuard() : null;
  }

  /** Waits until a probe may be sent. @returns False if `waiting` has ended. */
  async takeFromBudget(waiting: Scope): Promise<boolean> {
    while (!waiting.isEnded) {
      const nowMs = waiting.runtime.nowMs();
      const missingMs = this.refilledMs - (budget.count - 1) * budget.intervalMs - nowMs;
      if (missingMs <= 0 && this.guard?.allows(nowMs) !== false) {
        this.refilledMs = Math.max(this.refilledMs, nowMs) + budget.intervalMs;
        return true;
      }
      await waiting.pause(missingMs > 0 ? missingMs : budget.intervalMs);
    }
    return false;
  }

  /** It goes on when nobody needs its outcome any more: aborting it would cost a connection, which a busy node is slow to replace. */
  async probe(base: URL): Promise<ProbeOutcome> {
    const { transport, headers, attemptMs } = this.options;
    const signal = this.scope.child();
    // It precedes the timeout of the transport, which would also close the connections that work.
    signal.setTimer(signal.end.bind(signal), attemptMs);
    const limits = { signal, patienceMs: 2 * attemptMs, wholeMs: 2 * attemptMs };
    const sentMs = signal.runtime.nowMs();
    this.guard?.recordSent(sentMs);
    this.open.set(signal, base);
    try {
      const response = await transport.send({ method: 'GET', base, path: '/probe', headers, body: null, ...limits });
      return outcomeOf(response.status, await response.text());
    } catch {
      return 'failed';
    } finally {
      if (!signal.isEnded) {
        this.guard?.recordSettled({ sentMs, nowMs: signal.runtime.nowMs() });
      }
      this.open.delete(signal);
      signal.end();
    }
  }

  /** Aborts the probes at an endpoint that has failed, so that they do not keep the process alive. */
  abortAt(endpoint: URL): void {
    for (const [signal, base] of this.open) {
      if (base === endpoint) {
        signal.end();
      }
    }
  }
}

function outcomeOf(status: number, text: string): ProbeOutcome {
  const { degraded, code } = objectIn(text) ?? {};
  if (typeof degraded === 'boolean') {
    return degraded ? 'degraded' : 'healthy';
  }
  return status < 500 || code === 'UPGRADE_PENDING' ? 'unsupported' : 'failed';
}
