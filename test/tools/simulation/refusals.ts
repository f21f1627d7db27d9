import { Random } from '../../../src/shared/lib/random.js';
import { exponential, pick } from '../../support/draw.js';
import type { SimCluster, SimHost } from './sim-cluster.js';
import type { SimWorld } from './sim-world.js';
import { electionTimeoutMs } from './sim-world.js';

/** Until the faults end, hosts without a process refuse connections, and now and then a firewall refuses for a live one. */
export function startRefusals(world: SimWorld, cluster: SimCluster): void {
  const { parameters, timeline, temper, coverage, trace } = world;
  const random = new Random(parameters.seed ^ 0x4ef05e);

  const refuse = (host: SimHost): void => {
    for (const process of cluster.running.filter(({ nodeId }) => nodeId !== host.id && random.chance(0.6))) {
      if (process.state.leaderId === host.id) {
        coverage.add(host.process === null ? 'deadLeaderRefuses' : 'liveLeaderRefuses');
        trace.note({ atMs: timeline.nowMs, node: process.nodeId, what: 'is refused by', detail: host.id });
      }
      process.submit({ type: 'connectionRefused', peerId: host.id });
    }
  };

  const dial = (): void => {
    if (temper.isHealed) {
      return;
    }
    const firewalled = random.chance(0.1) ? pick(random, cluster.hosts) : null;
    cluster.hosts.filter((host) => host.process === null || host === firewalled).forEach(refuse);
    timeline.after(exponential(random, electionTimeoutMs(parameters) / 5), dial);
  };

  if (parameters.hasRefusals) {
    dial();
  }
}
