import { Agent } from 'node:http';
import type { ChaosCluster } from '../cluster/chaos-cluster.js';
import type { ChaosNode } from '../cluster/chaos-node.js';
import { jsonOf, send } from '../workload/http-request.js';
import { atEveryNode } from './at-every-node.js';

/** Pause of a node between two beats, and how long an answer may take, in milliseconds. */
const pauseMs = 250;
const withinMs = 1500;

/** Between two beats that are no further apart there was a leader, in milliseconds. */
const steadyMs = 600;

/**
 * Asks every node again and again, past the network of the run, to renew a lease that nobody else uses: an answer shows that
 * there is a leader whose entries are committed.
 */
export class Pulse {
  private readonly agent = new Agent({ keepAlive: true });
  private readonly beats: number[] = [];
  private readonly terms: { readonly atMs: number; readonly term: number }[] = [];
  /** Moments at which nothing held requests back. */
  private readonly calm: number[] = [];

  constructor(private readonly cluster: ChaosCluster) {}

  async run(signal: AbortSignal): Promise<void> {
    let lease: string | null = null;
    await atEveryNode({ cluster: this.cluster, signal, pauseMs }, async (node) => {
      lease ??= await this.grant(node);
      const isAlive = lease !== null && (await this.post(node, `/lease/${lease}/keepalive`)) !== null;
      if (isAlive) {
        this.beats.push(performance.now());
      }
      const term = (await this.cluster.view(node))?.term ?? 0;
      this.terms.push({ atMs: performance.now(), term });
      if (!this.cluster.plan.network.isHolding && !this.cluster.nodes.some(({ isPaused }) => isPaused)) {
        this.calm.push(performance.now());
      }
    });
    this.agent.destroy();
  }

  /** How long there was a leader between the two moments, in milliseconds. */
  ledMs({ from, until }: { readonly from: number; readonly until: number }): number {
    const within = [from, ...this.beats.filter((beat) => from < beat && beat < until), until];
    return within.reduce((sum, beat, number) => {
      const since = beat - (within[number - 1] ?? beat);
      return since > steadyMs ? sum : sum + since;
    }, 0);
  }

  /** How many terms began between the two moments: at least as many as leaders changed. */
  termsBegun({ from, until }: { readonly from: number; readonly until: number }): number {
    const highest = (moment: (atMs: number) => boolean): number =>
      this.terms.filter(({ atMs }) => moment(atMs)).reduce((most, { term }) => Math.max(most, term), 0);
    return highest((atMs) => atMs < until + withinMs) - highest((atMs) => atMs < from);
  }

  /** When nothing is left on the way of what was sent before `moment`. */
  calmAfter(moment: number): number {
    return this.calm.find((atMs) => atMs >= moment) ?? Infinity;
  }

  private async grant(node: ChaosNode): Promise<string | null> {
    const answer = await this.post(node, '/lease', '{"ttl":"24h"}');
    return (answer as { readonly lease: string } | null)?.lease ?? null;
  }

  private async post(node: ChaosNode, path: string, body = ''): Promise<unknown> {
    const request = { port: node.plan.httpPort, method: 'POST', path, body, timeoutMs: withinMs } as const;
    const answer = await send(this.agent, request).catch(() => null);
    return answer?.status === 200 ? jsonOf(answer) : null;
  }
}
