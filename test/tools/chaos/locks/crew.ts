import { EventEmitter, once } from 'node:events';
import { join } from 'node:path';
import { pick, shuffled } from '../../../support/draw.js';
import { abortAfter } from '../../../../src/cluster/asking/abort-after.js';
import { bundleProgram } from '../cluster/bundle-program.js';
import type { ClientParts } from '../workload/client.js';
import type { Holders } from './holders.js';
import type { Renewals } from './renewals.js';
import type { Granted } from './worker-messages.js';
import { WorkerProcess } from './worker-process.js';

/** How long a fault waits for the next holder, in milliseconds: without a leader there is none. */
const holderWithinMs = 5000;

/** How often a fault waits until the holder knows that it has the lock. */
const toldChance = 0.7;

/** The workers of a run. */
export class Crew {
  readonly workers: readonly WorkerProcess[];
  private readonly program: string;
  private readonly told = new EventEmitter<{ turn: [string] }>();
  private readonly killNow = (): void => {
    this.workers.forEach((worker) => {
      worker.killNow();
    });
  };

  constructor(
    names: readonly string[],
    private readonly parts: ClientParts & {
      readonly holders: Holders;
      readonly renewals: Renewals;
      readonly granted: (granted: Granted) => void;
    },
  ) {
    const { cluster, random } = parts;
    const { folder } = cluster.plan;
    this.program = join(folder, 'worker.mjs');
    const logFile = join(folder, 'workers.log');
    this.workers = names.map((name) => {
      const plan = () => ({
        seed: random.uint32(),
        nodes: cluster.nodes.map((node) => ({ id: node.id, port: cluster.clientPort(name, node) })),
      });
      const granted = (lock: Granted): void => {
        parts.granted(lock);
        this.told.emit('turn', lock.turn);
      };
      return new WorkerProcess(name, { ...parts, program: this.program, logFile, plan, granted });
    });
  }

  /** Starts all workers. */
  async start(): Promise<void> {
    await bundleProgram(new URL('worker.ts', import.meta.url), this.program);
    // A paused worker would outlive the run.
    process.once('exit', this.killNow);
    for (const worker of this.workers) {
      worker.start();
    }
  }

  /**
   * Whoever gets the lock next, if that is a worker, and others up to `count`: in most cases when it has begun to work, else
   * just before it is told.
   */
  async holderAnd(count: number): Promise<WorkerProcess[]> {
    const patience = abortAfter(holderWithinMs, []);
    const isTold = this.parts.random.chance(toldChance);
    const next = async (): Promise<string | undefined> =>
      isTold ? this.nextTold(patience.signal) : (await this.parts.holders.next(patience.signal))?.turn;
    let holder: WorkerProcess | undefined;
    while (holder === undefined && !patience.signal.aborted) {
      const turn = await next();
      holder = this.workers.find((worker) => turn !== undefined && worker.isAt(turn));
    }
    patience.stop();
    return [...new Set([holder ?? pick(this.parts.random, this.workers), ...this.some(count - 1)])];
  }

  some(count: number): WorkerProcess[] {
    return shuffled(this.parts.random, this.workers).slice(0, count);
  }

  /** Lets every worker end its turn; resolves when all are gone, or the signal aborts. */
  async finish(signal: AbortSignal): Promise<void> {
    await Promise.all(this.workers.map((worker) => worker.finish(signal)));
  }

  async stop(): Promise<void> {
    await Promise.all(this.workers.map((worker) => worker.kill()));
    process.off('exit', this.killNow);
  }

  private async nextTold(signal: AbortSignal): Promise<string | undefined> {
    const [turn] = (await once(this.told, 'turn', { signal }).catch(() => [])) as readonly string[];
    return turn;
  }
}
