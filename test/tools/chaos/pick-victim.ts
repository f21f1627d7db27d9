import { pick } from '../../support/draw.js';
import type { Random } from '../../../src/shared/lib/random.js';
import type { ChaosCluster } from './cluster/chaos-cluster.js';
import type { ChaosNode } from './cluster/chaos-node.js';

/** The leader in half of the draws, and otherwise any node. */
export function pickVictim(draw: {
  readonly random: Random;
  readonly leader: ChaosNode | null;
  readonly cluster: ChaosCluster;
}): ChaosNode {
  const { random, leader, cluster } = draw;
  return random.chance(0.5) && leader !== null ? leader : pick(random, cluster.nodes);
}
