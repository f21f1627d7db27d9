import { EventEmitter, once } from 'node:events';
import type { ChaosCluster } from '../cluster/chaos-cluster.js';
import type { WatchedChange } from '../../../support/watch/events.js';
import type { Finding } from '../workload/observation.js';
import { eventsOf } from '../watches/connection.js';
import type { Manner } from '../watches/manner.js';
import { additionIn, counterKey, faultInStep, isHolderKey, lockName } from './counter.js';
import { atEveryNode } from './at-every-node.js';

/** Pause before a watch that ended begins again, in milliseconds. */
const pauseMs = 50;

const manner: Manner = {
  keys: [counterKey],
  prefixes: [`${lockName}/`],
  form: 'lines',
  isInitial: false,
  hasPrevious: true,
};

/** Somebody held the lock from then on. */
export interface Holding {
  /** Its revision. */
  readonly fence: number;
  /** Name of the holder. */
  readonly turn: string;
  /** When the first reader learned of it. */
  readonly atMs: number;
}

/** Follows the lock and the counter at every node, past the network of the run, and so learns of each change at once. */
export class Holders {
  private readonly holdings = new Map<number, Holding>();
  private readonly granted = new EventEmitter<{ holding: [Holding] }>();
  /** Names of the additions that took effect. */
  readonly additions = new Set<string>();

  constructor(
    private readonly cluster: ChaosCluster,
    private readonly find: (finding: Finding) => void,
  ) {}

  async run(signal: AbortSignal): Promise<void> {
    const cursors = new Map<string, number>();
    await atEveryNode({ cluster: this.cluster, signal, pauseMs }, async ({ id, plan }) => {
      const complain = (text: string): void => {
        this.find({ check: 'watches', text: `${id}: ${text}` });
      };
      const cursor = cursors.get(id) ?? 0;
      for await (const event of eventsOf({ port: plan.httpPort, manner, cursor, signal, complain })) {
        event.changes
          ?.filter(({ type }) => type === 'put')
          .forEach((change) => {
            this.take(change);
          });
        cursors.set(id, event.event === 'gone' ? (event.oldest ?? 0) : (event.id ?? cursors.get(id) ?? 0));
      }
    });
  }

  /** In the order of their fences. */
  get inOrder(): readonly Holding[] {
    return [...this.holdings.values()].sort((left, right) => left.fence - right.fence);
  }

  /** The next holder; null: the signal aborts before. */
  async next(signal: AbortSignal): Promise<Holding | null> {
    const [holding] = await once(this.granted, 'holding', { signal }).catch((): [null] => [null]);
    return holding as Holding | null;
  }

  private take({ key, value, previous, createRevision: fence = 0 }: WatchedChange): void {
    if (isHolderKey(key)) {
      if (!this.holdings.has(fence)) {
        const holding = { fence, turn: String(value), atMs: performance.now() };
        this.holdings.set(fence, holding);
        this.granted.emit('holding', holding);
      }
      return;
    }
    const addition = additionIn(value);
    const fault = faultInStep(additionIn(previous), addition);
    if (fault !== null && !this.additions.has(addition.name)) {
      this.find({ check: 'additions', text: fault });
    }
    this.additions.add(addition.name);
  }
}
