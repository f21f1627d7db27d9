import { setTimeout as sleep } from 'node:timers/promises';
import { Injectable } from '@nestjs/common';
import { ClusterStartup } from './cluster/cluster-startup.js';
import { Readiness } from './cluster/status/readiness.js';
import { NodeLifecycle } from './platform/lifecycle/node-lifecycle.js';
import { TaskRunner } from './platform/lifecycle/task-runner.js';

/** The pauses between two checks whether a starting node is ready. */
const readinessPauses = { firstMs: 10, maxMs: 500, growth: 1.1 };

/**
 * What a node does once its ports listen. `onApplicationBootstrap` would be too early for this: probes need a response while the data
 * load, and empty nodes find each other over HTTP.
 */
@Injectable()
export class NodeStartup {
  constructor(
    private readonly lifecycle: NodeLifecycle,
    private readonly tasks: TaskRunner,
    private readonly cluster: ClusterStartup,
    private readonly readiness: Readiness,
  ) {}

  /** Resolves when the node is ready. Rejects if it cannot start, or if it stops or fails meanwhile. */
  async run(): Promise<void> {
    await this.tasks.start('listening');
    await this.cluster.enter();
    await this.tasks.start('member');
    await this.untilReady(this.lifecycle.createSignal());
  }

  /** Polls, because no event tells when a node has caught up. */
  private async untilReady(signal: AbortSignal): Promise<void> {
    const { firstMs, maxMs, growth } = readinessPauses;
    signal.throwIfAborted();
    for (let pauseMs = firstMs; !(await this.readiness.checks()).every(({ ok }) => ok); pauseMs *= growth) {
      await sleep(Math.min(maxMs, pauseMs), undefined, { signal });
    }
  }
}
