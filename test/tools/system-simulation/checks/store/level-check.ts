import { levelMax } from '../../../../../src/state-machine/index.js';
import type { World } from '../../world.js';

/** Requires that every node has the highest feature level, although no operator raises it. Call it when the nodes have converged. */
export function requireHighestLevel({ deployment, report }: World): void {
  for (const machine of deployment.wanted) {
    const level = machine.status()?.level;
    if (level !== levelMax) {
      report.violate('level', `${machine.id} is at level ${String(level)} instead of ${levelMax}`);
    }
  }
}
