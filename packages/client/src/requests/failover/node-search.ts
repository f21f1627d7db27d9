import type { Scope } from '../../lifetime/scope.js';
import type { Endpoints } from '../endpoints.js';
import { Prober } from './prober.js';
import type { ProbeOptions, ProbeOutcome } from './prober.js';

/** The pause after each probe of a search grows by a head start, up to this many. */
const headStartsMax = 3;

/** So many silent probes suggest that all idle connections are dead, as after the failover of a proxy. */
const pooledProbesMax = 3;

/**
 * For how many head starts the first probe and the requests may still complete after a reply. At the end of an election they do so within
 * a moment. If another probe has overtaken the first although no member has failed, the suspect is probably just busier.
 */
const graceHeadStarts = { usual: 1 / 2, overtaken: 6 };

export interface SearchOptions extends ProbeOptions {
  readonly endpoints: Endpoints;
}

interface Search {
  readonly scope: Scope;
  /** Where a response is overdue. */
  readonly suspect: URL;
  /** How long the first probe has before the second is sent. */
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

interface Reply {
  readonly endpoint: URL;
  /** Of the probe in its search, from 1. */
  readonly number: number;
  readonly outcome: ProbeOutcome;
}

/** Finds out by probes whether a silent request is lost or only slow, and where to repeat it (ADR 37). */
export class NodeSearch {
  private readonly prober: Prober;

  constructor(
    scope: Scope,
    private readonly options: SearchOptions,
  ) {
    this.prober = new Prober(scope, options);
  }

  /**
   * Probes the suspect, and then one endpoint after another until a node responds. Each probe that is still open occupies its connection,
   * so behind a load balancer the next one can reach another node.
   *
   * @returns Null if the suspect is only slow, or nothing can be found out.
   */
  async run(search: Search): Promise<SearchResult | null> {
    const { scope, suspect, headStartMs } = search;
    const replies = await this.probeUntilReply(search);
    const isOvertaken = replies[0]?.outcome === 'healthy' && replies[0].number > 1;
    const graceMs = headStartMs * graceHeadStarts[isOvertaken ? 'overtaken' : 'usual'];
    const result = (await scope.pause(graceMs)) ? this.conclude(suspect, replies) : null;
    if (result?.finding === 'moved') {
      this.prober.abortAt(suspect);
      this.options.transport.closeIdle?.(suspect);
    }
    return result;
  }

  /** @returns The replies in the order of their arrival. Later ones are still added. */
  private async probeUntilReply({ scope, suspect, headStartMs }: Search): Promise<readonly Reply[]> {
    const { endpoints, transport } = this.options;
    const replies: Reply[] = [];
    const waiting = scope.child();
    let endpoint = suspect;
    for (let number = 1; await this.prober.takeFromBudget(waiting); number += 1) {
      if (number === pooledProbesMax + 1) {
        transport.closeIdle?.(suspect);
      }
      const sent = { endpoint, number };
      void this.prober.probe(endpoint).then((outcome) => {
        if (outcome !== 'failed') {
          replies.push({ ...sent, outcome });
          waiting.end();
        }
      });
      endpoint = endpoints.after(endpoint);
      await waiting.pause(headStartMs * Math.min(number, headStartsMax));
    }
    return replies;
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
