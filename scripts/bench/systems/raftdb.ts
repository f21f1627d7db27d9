import { join } from 'node:path';
import { NodeCluster, NodeEndedError, viewOf } from '../../../test/support/cluster/node-cluster.js';
import type { ClusterView } from '../../../test/support/cluster/node-cluster.js';
import type { LaunchedNode, NodePlan } from '../../../test/support/cluster/launched-node.js';
import { freePorts } from '../../../test/support/ports.js';
import { raftdbDialect } from '../load/requests.js';
import { scratchFolder } from '../scratch-folder.js';
import type { System } from './system.js';

const READY_TIMEOUT_MS = 60_000;
/** A node that is asked to stop has as long as by default. */
const STOP_GRACE_MS = 15_000;

interface Shape {
  /** Added to those of each node. */
  readonly flags?: readonly string[];
  readonly nodeCount?: number;
  /** The program of another build. */
  readonly program?: string;
  readonly env?: Readonly<Record<string, string>>;
  /** For each node, the command that runs Node.js. */
  readonly launchers?: readonly (readonly string[])[];
  /** For each node, its IP address. Default: 127.0.0.1. */
  readonly hosts?: readonly string[];
  /** How long nodes may take to start or to catch up. */
  readonly readyTimeoutMs?: number;
}

/** Empty nodes of raftdb on free ports of this machine, three by default. */
export class RaftdbCluster implements System {
  readonly name = 'raftdb';
  readonly dialect = raftdbDialect;

  private constructor(
    private readonly cluster: NodeCluster,
    private readonly readyTimeoutMs: number,
  ) {}

  /** @throws Error with the last lines of the logs when the cluster does not come up. */
  static async start({
    flags = [],
    nodeCount = 3,
    launchers = [],
    hosts = [],
    readyTimeoutMs = READY_TIMEOUT_MS,
    ...plan
  }: Shape = {}): Promise<RaftdbCluster> {
    const folder = scratchFolder();
    const ports = (await freePorts(2 * nodeCount)).map(
      (port, place) => `${hosts[place % nodeCount] ?? '127.0.0.1'}:${port}`,
    );
    const plans = Array.from({ length: nodeCount }, (_, place) => ({
      ...plan,
      launcher: launchers[place] ?? [],
      id: `node0${place + 1}`,
      httpAddr: ports[place] ?? '',
      raftAddr: ports[place + nodeCount] ?? '',
      joinAddr: place === 0 ? null : (ports[0] ?? null),
      dataDir: join(folder, `node0${place + 1}`),
      logFile: join(folder, `node0${place + 1}.log`),
      flags: ['--log-level', 'warn', ...flags],
    }));
    const cluster = new NodeCluster(plans);
    try {
      await cluster.ready(readyTimeoutMs);
      return new RaftdbCluster(cluster, readyTimeoutMs);
    } catch (error) {
      const logs = cluster.nodes.map((node) => [`${node.plan.id}:`, ...node.lastLogLines(10)].join('\n  '));
      await cluster.stop(STOP_GRACE_MS);
      throw new Error(['the cluster did not come up', ...logs].join('\n'), { cause: error });
    }
  }

  get nodes(): readonly LaunchedNode[] {
    return this.cluster.nodes;
  }

  get pids(): number[] {
    return this.nodes.flatMap(({ pid }) => pid ?? []);
  }

  async urls(): Promise<string[]> {
    const leader = await this.leader();
    return [leader, ...this.nodes.filter((node) => node !== leader)].map(urlOf);
  }

  /** @throws Error when no node knows a leader. */
  async leader(): Promise<LaunchedNode> {
    const leaderId = await this.cluster.leaderId();
    return this.node(leaderId ?? 'leader');
  }

  /** @throws Error when there is none of this id. */
  node(id: string): LaunchedNode {
    const node = this.nodes.find(({ plan }) => plan.id === id);
    if (node === undefined) {
      throw new Error(`the cluster has no ${id}`);
    }
    return node;
  }

  /** @throws NodeEndedError when a node has ended. */
  async requireRunning(): Promise<void> {
    const ended = this.nodes.find(({ isRunning }) => !isRunning);
    if (ended !== undefined) {
      throw new NodeEndedError(ended, await ended.ended);
    }
  }

  /** The highest current term of the nodes. */
  term(): Promise<number> {
    return this.highest(({ term }) => term);
  }

  /** The highest level that a node shows. */
  level(): Promise<number> {
    return this.highest(({ level }) => level ?? 0);
  }

  /** Stops a node, starts it with changes to its plan, and resolves when all nodes are ready. */
  async restart(id: string, changes: Partial<NodePlan> = {}): Promise<void> {
    await this.node(id).stop(STOP_GRACE_MS);
    await this.cluster.restart(id, this.readyTimeoutMs, changes);
  }

  /** Checksums of the states once all nodes have applied the same entries. */
  settledChecksums(): Promise<string[]> {
    return this.cluster.settledChecksums(this.readyTimeoutMs);
  }

  stop(): Promise<void> {
    return this.cluster.stop(STOP_GRACE_MS);
  }

  private async highest(part: (view: ClusterView) => number): Promise<number> {
    const views = await Promise.all(this.nodes.map(viewOf));
    return Math.max(...views.map((view) => (view === null ? 0 : part(view))));
  }
}

export function urlOf({ plan }: LaunchedNode): string {
  return `http://${plan.httpAddr}`;
}

/**
 * The longest lag of a node's event loop since this was last asked, in milliseconds. Node.js measures it from one tick of a
 * timer to the next, so an idle loop has the timer's 10 ms.
 */
export async function longestLagMs(url: string): Promise<number> {
  return (await metricOf(url, 'nodejs_eventloop_lag_max_seconds')) * 1000;
}

export async function metricOf(url: string, name: string): Promise<number> {
  return metricIn(await scrape(url), name);
}

export async function scrape(url: string): Promise<string> {
  return (await fetch(`${url}/metrics`)).text();
}

export function metricIn(metrics: string, name: string): number {
  return Number(new RegExp(`^${name} (\\S+)$`, 'm').exec(metrics)?.[1]);
}

/** Starts a cluster, and stops it when the work is done. */
export async function withRaftdb<Result>(
  shape: Parameters<typeof RaftdbCluster.start>[0],
  work: (cluster: RaftdbCluster) => Promise<Result>,
): Promise<Result> {
  const cluster = await RaftdbCluster.start(shape);
  try {
    return await work(cluster);
  } finally {
    await cluster.stop();
  }
}
