import { spread } from '../../support/draw.js';
import type { WorkerFaultKind } from './fault-kinds.js';
import type { Fault, FaultDraw } from './faults.js';
import { lockTtlMs } from './locks/counter.js';
import type { Crew } from './locks/crew.js';
import type { WorkerProcess } from './locks/worker-process.js';
import { passing } from './network/link.js';
import { between, bothWays } from './network/network.js';

/** Most workers that a fault happens to at once. */
const victimsMax = 4;

/** How often one of them is the next holder of the lock, just when it has it. */
const holderChance = 0.7;

interface Shape {
  readonly holdMs: number;
  readonly begin: (workers: readonly WorkerProcess[]) => Promise<void> | void;
  readonly end: (workers: readonly WorkerProcess[]) => void;
}

/** Draws what happens to clients that are processes of their own. */
export function drawWorkerFault(kind: WorkerFaultKind, draw: FaultDraw, crew: Crew): Fault {
  const { random } = draw;
  const count = spread(random, { from: 1, to: victimsMax });
  const isOfHolder = random.chance(holderChance);
  const { holdMs, begin, end } = shapes[kind](draw);
  let victims: readonly WorkerProcess[] = [];
  return {
    kind,
    text: `${count} workers${isOfHolder ? ', the next holder of the lock among them' : ''}`,
    holdMs,
    begin: async () => {
      victims = isOfHolder ? await crew.holderAnd(count) : crew.some(count);
      await begin(victims);
    },
    end: () => {
      end(victims);
      return Promise.resolve();
    },
  };
}

const shapes: Readonly<Record<WorkerFaultKind, (draw: FaultDraw) => Shape>> = {
  'kill-worker': ({ random, holdMsMax }) => ({
    holdMs: spread(random, { from: 100, to: holdMsMax }),
    begin: async (workers) => {
      await Promise.all(workers.map((worker) => worker.kill()));
    },
    end: (workers) => {
      workers.forEach((worker) => {
        worker.start();
      });
    },
  }),
  // It goes on in the belief that it has the lock.
  'pause-worker': () => ({
    holdMs: 2 * lockTtlMs,
    begin: (workers) => {
      workers.forEach((worker) => {
        worker.pause();
      });
    },
    end: (workers) => {
      workers.forEach((worker) => {
        worker.resume();
      });
    },
  }),
  'cut-worker': ({ random, cluster: { nodes, plan }, holdMsMax }) => {
    const linksOf = (workers: readonly WorkerProcess[]) =>
      bothWays(
        between(
          workers.map(({ name }) => name),
          nodes.map(({ id }) => id),
        ),
      );
    const mode = { kind: random.chance(0.5) ? 'hold' : 'drop' } as const;
    return {
      holdMs: spread(random, { from: 500, to: Math.max(holdMsMax, 2 * lockTtlMs) }),
      begin: (workers) => {
        plan.network.set(linksOf(workers), mode);
      },
      end: (workers) => {
        plan.network.set(linksOf(workers), passing);
      },
    };
  },
};
