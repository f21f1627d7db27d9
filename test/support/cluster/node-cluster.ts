import { mkdirSync } from 'node:fs';
import { askNode } from './ask-node.js';
import { eventually } from '../eventually.js';
import { LaunchedNode } from './launched-node.js';
import type { NodeEnd, NodePlan } from './launched-node.js';

/** Benchmarks measure the nodes meanwhile, and each poll opens a connection. */
const intervalMs = 100;

/** A node ended although nobody asked it to. */
export class NodeEndedError extends Error {
  constructor(
    readonly node: LaunchedNode,
    readonly end: NodeEnd,
  ) {
    super(`${node.plan.id} ended (${end})`);
    this.name = 'NodeEndedError';
  }
}

/** Several nodes on this machine, each a process of its own. */
export class NodeCluster {
  private processes: LaunchedNode[];

  constructor(plans: readonly NodePlan[]) {
    for (const plan of plans) {
      mkdirSync(plan.dataDir, { recursive: true });
    }
    this.processes = plans.map((plan) => new LaunchedNode(plan));
  }

  /** The latest process of each node. */
  get nodes(): readonly LaunchedNode[] {
    return this.processes;
  }

  /**
   * Starts a node that has ended, and resolves when it is ready. @throws as {@link ready} does.
   *
   * @param changes - What is other than at its last start.
   */
  async restart(id: string, timeoutMs: number, changes: Partial<NodePlan> = {}): Promise<void> {
    this.processes = this.processes.map((node) =>
      node.plan.id === id ? new LaunchedNode({ ...node.plan, ...changes }) : node,
    );
    await this.ready(timeoutMs);
  }

  /**
   * Resolves when every node answers 200 on /readyz.
   *
   * @throws NodeEndedError when one of them ended.
   * @throws Error when they are not ready in time.
   */
  async ready(timeoutMs: number): Promise<void> {
    const given = new AbortController();
    const ended = this.nodes.map(async (node) => {
      throw new NodeEndedError(node, await node.ended);
    });
    try {
      await Promise.race([...ended, Promise.all(this.nodes.map((node) => isReady(node, timeoutMs, given.signal)))]);
    } finally {
      given.abort();
    }
  }

  /** Ends every node in order and resolves when the last one has ended. */
  async stop(graceMs: number): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.stop(graceMs)));
  }

  /** The id of the leader as the first node that answers sees it; null where none is known. */
  async leaderId(): Promise<string | null> {
    for (const node of this.nodes) {
      const view = await viewOf(node);
      if (view !== null) {
        return view.leaderId;
      }
    }
    return null;
  }

  /** Waits until all nodes have applied the same entries, and gives the checksums of their states. */
  settledChecksums(timeoutMs: number): Promise<string[]> {
    const settled = async (): Promise<string[] | null> => {
      const views = await Promise.all(this.nodes.map(viewOf));
      const isSettled = new Set(views.map((view) => view?.appliedIndex)).size === 1;
      return isSettled ? views.map((view) => view?.checksum ?? '') : null;
    };
    const failure = (): string => `the nodes have not applied the same entries after ${timeoutMs / 1000} s`;
    return eventually(settled, { timeoutMs, intervalMs, failure });
  }
}

/** The parts of `GET /cluster` that are looked at. */
export interface ClusterView {
  readonly clusterId: string | null;
  readonly members: readonly { readonly voter: boolean }[];
  readonly leaderId: string | null;
  readonly term: number;
  readonly appliedIndex: number;
  readonly checksum: string;
  /** Programs of version 0.1.0 do not name it. */
  readonly level?: number;
  readonly alarms: readonly { readonly members: readonly string[] }[];
}

/** Null where the node does not answer. */
export async function viewOf({ plan }: { readonly plan: NodePlan }): Promise<ClusterView | null> {
  const answer = await askNode(plan, '/cluster');
  try {
    return answer?.status === 200 ? (JSON.parse(answer.text) as ClusterView) : null;
  } catch {
    // A node that is killed in the middle of its answer gave none.
    return null;
  }
}

async function isReady(node: LaunchedNode, timeoutMs: number, signal: AbortSignal): Promise<void> {
  const { id, logFile } = node.plan;
  const isOver = async (): Promise<boolean> => {
    if (signal.aborted) {
      return true;
    }
    const answer = await askNode(node.plan, '/readyz');
    return answer?.status === 200;
  };
  const failure = (): string => `${id} is not ready after ${timeoutMs / 1000} s; its log is ${logFile}`;
  await eventually(isOver, { timeoutMs, intervalMs, failure });
}
