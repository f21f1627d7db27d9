import type { Scope } from '../../lifetime/scope.js';
import type { ScopedTransport } from '../../transport/transport.js';
import type { Endpoints } from '../endpoints.js';
import { objectIn } from '../verdict.js';

/** A client may send this many probes at once, and regains one in each interval. */
const probeBudget = { count: 10, intervalMs: 1000 };

export interface SearchOptions {
  readonly transport: ScopedTransport;
  readonly endpoints: Endpoints;
  readonly headers: Readonly<Record<string, string>>;
  /** The time limit of a probe. */
  readonly attemptMs: number;
}

interface Search {
  /** Ends the search and its probes. */
  readonly scope: Scope;
  /** Where a response is overdue. */
  readonly suspect: URL;
  /** How long a probe has before the next one is sent. */
  readonly headStartMs: number;
}

/**
 * What a search has found out about the overdue requests at an endpoint.
 *
 * - `moved`: the endpoint is silent, and another one responds.
 * - `likelyLost`: the endpoint responds, but one of its connections or of the nodes behind it has failed.
 * - `possiblyLost`: nothing is known to have failed, but a load balancer may have given the probe to another node.
 */
export type Finding = 'moved' | 'likelyLost' | 'possiblyLost';

interface SearchResult {
  readonly finding: Finding;
  /** Where to continue. The connection of the successful probe is the next to be used. */
  readonly endpoint: URL;
}

/** `unsupported`: the cluster is below level 8, or a proxy refuses the route. */
type ProbeOutcome = 'healthy' | 'degraded' | 'unsupported' | 'failed';

interface Reply {
  readonly endpoint: URL;
  /** Of the probe in its search, from 1. */
  readonly number: number;
  readonly outcome: ProbeOutcome;
}

/** Finds out by probes whether a silent request is lost or only slow, and where to repeat it (ADR 37). */
export class NodeSearch {
  /** When the whole budget is available again. */
  private refilledMs = -Infinity;

  constructor(private readonly options: SearchOptions) {}

  /**
   * Probes the suspect, and then one endpoint after another until a node responds. Each probe that is still open occupies its connection,
   * so behind a load balancer the next one can reach another node.
   *
   * @returns Null if the suspect is only slow, or nothing can be found out.
   */
  async run(search: Search): Promise<SearchResult | null> {
    const { scope, suspect, headStartMs } = search;
    const replies = await this.probeUntilReply(search);
    if (this.conclude(suspect, replies) === null) {
      return null;
    }
    // At the end of an election or a stall, the other probes and the request itself complete a moment later.
    return (await scope.pause(headStartMs / 2)) ? this.conclude(suspect, replies) : null;
  }

  /** @returns The replies in the order of their arrival. Later ones are still added. */
  private async probeUntilReply({ scope, suspect, headStartMs }: Search): Promise<readonly Reply[]> {
    const { endpoints, transport } = this.options;
    const replies: Reply[] = [];
    const waiting = scope.child();
    let endpoint = suspect;
    for (let number = 1; await this.takeFromBudget(waiting); number += 1) {
      if (number === 2) {
        transport.closeIdle?.(suspect);
      }
      const sent = { endpoint, number };
      void this.probe(scope, endpoint).then((outcome) => {
        if (outcome !== 'failed') {
          replies.push({ ...sent, outcome });
          waiting.end();
        }
      });
      endpoint = endpoints.after(endpoint);
      await waiting.pause(headStartMs);
    }
    return replies;
  }

  /** Waits until a probe may be sent. @returns False if the scope has ended. */
  private async takeFromBudget(scope: Scope): Promise<boolean> {
    const { count, intervalMs } = probeBudget;
    while (!scope.isEnded) {
      const nowMs = scope.runtime.nowMs();
      const missingMs = this.refilledMs - (count - 1) * intervalMs - nowMs;
      if (missingMs <= 0) {
        this.refilledMs = Math.max(this.refilledMs, nowMs) + intervalMs;
        return true;
      }
      await scope.pause(missingMs);
    }
    return false;
  }

  private async probe(signal: Scope, base: URL): Promise<ProbeOutcome> {
    const { transport, headers, attemptMs } = this.options;
    const limits = { signal, patienceMs: attemptMs, wholeMs: attemptMs };
    try {
      const response = await transport.send({ method: 'GET', base, path: '/probe', headers, body: null, ...limits });
      const { degraded, code } = objectIn(await response.text()) ?? {};
      if (typeof degraded === 'boolean') {
        return degraded ? 'degraded' : 'healthy';
      }
      return response.status < 500 || code === 'UPGRADE_PENDING' ? 'unsupported' : 'failed';
    } catch {
      return 'failed';
    }
  }

  private conclude(suspect: URL, replies: readonly Reply[]): SearchResult | null {
    const reply = replies.find(({ number }) => number === 1) ?? replies[0];
    if (reply === undefined || reply.outcome === 'unsupported') {
      return null;
    }
    const { endpoint, number, outcome } = reply;
    if (number > 1) {
      return { endpoint, finding: endpoint === suspect ? 'likelyLost' : 'moved' };
    }
    const mayBeBalancer = this.options.endpoints.count === 1;
    return mayBeBalancer ? { endpoint, finding: outcome === 'degraded' ? 'likelyLost' : 'possiblyLost' } : null;
  }
}
