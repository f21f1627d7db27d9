import type { ReadOptions } from '../../../../packages/client/src/index.js';
import type { Item } from '../../../../src/shared/protocol/answers.js';
import type { Epoch } from '../cluster/epoch.js';
import { driftMax } from '../kernel/simulated-process.js';
import type { World } from '../world.js';

/** How old a state each level may show. A deposed leader serves the level `default` for one election timeout. */
const lagsMs = { consistent: 0, default: 1000 / (1 - driftMax), stale: Infinity };

interface Read {
  readonly who: string;
  readonly key: string;
  readonly level: ReadOptions['level'];
}

/**
 * Requires of each read a value that its key has had during the call, or as much earlier as its level allows.
 *
 * Together with `WriteCheck`, this proves linearizability without a search: each write takes effect when the first node applies it.
 */
export class ReadCheck {
  constructor(private readonly world: World) {}

  /** @throws What `get` throws. */
  async track({ who, key, level = 'consistent' }: Read, get: () => Promise<unknown>): Promise<void> {
    const { clock, report } = this.world;
    const calledMs = clock.nowMs;
    const value = await get();
    report.count('readCompared');
    if (!this.statesSince(key, calledMs - lagsMs[level]).some((item) => item?.value === value)) {
      const message = `the ${level} read of ${who} at ${calledMs} ms got ${String(value).slice(0, 20)} from ${key}`;
      report.violate(level === 'consistent' ? 'linearizability' : 'freshness', message);
    }
  }

  /** What a key has had at that time and since then. Undefined: it did not exist. */
  statesSince(key: string, ms: number): (Item | undefined)[] {
    return this.world.ledger.epochs.filter(({ endedMs }) => endedMs >= ms).flatMap((epoch) => statesIn(epoch, key, ms));
  }
}

function statesIn({ log }: Epoch, key: string, sinceMs: number): (Item | undefined)[] {
  let states: (Item | undefined)[] = [undefined];
  for (const { atMs, changes, isRestore } of log) {
    const change = changes.findLast((each) => each.key === key);
    if (change !== undefined || isRestore) {
      states = [...(atMs >= sinceMs ? states : []), change?.type === 'put' ? change : undefined];
    }
  }
  return states;
}
