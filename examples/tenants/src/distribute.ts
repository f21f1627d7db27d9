import { hostname } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import type { HeldLock, Instance, RaftdbClient } from 'raftdb-client';
import { assign } from './assign.js';
import type { Member } from './assign.js';

/** Serves one item until `held.signal` aborts. */
export type ItemWork = (item: string, held: HeldLock) => Promise<void>;

export interface DistributeOptions {
  /** How long the items of a crashed replica stay unserved. Default: `10s`. */
  readonly ttl?: string | undefined;
  /** The pause before work that has ended starts again, in milliseconds. Default: 5,000. */
  readonly retryMs?: number | undefined;
  readonly onError?: ((error: unknown) => void) | undefined;
}

export interface Shares {
  /** Replaces the items that this replica lists. */
  setItems(items: readonly string[]): Promise<void>;
}

/**
 * Shares items among the replicas that call it with one name, until the client is closed.
 *
 * The assignment only decides who campaigns for an item. The item's lock keeps it to one replica, also while replicas disagree about
 * the members.
 */
export async function distribute(
  store: RaftdbClient,
  name: string,
  items: readonly string[],
  work: ItemWork,
  { ttl = '10s', retryMs = 5000, onError = console.error }: DistributeOptions = {},
): Promise<Shares> {
  const members = await store.discover(`${name}/members`, { onError });
  const self = await store.register(`${name}/members`, items, { ttl, onError }).catch((error: unknown) => {
    members.close();
    throw error;
  });

  const lead = async (item: string, held: HeldLock): Promise<void> => {
    await work(item, held);
    await sleep(retryMs, null, { signal: held.signal });
  };
  const campaign = async (item: string, signal: AbortSignal): Promise<void> => {
    const lock = `${name}/items/${encodeURIComponent(item)}`;
    for (;;) {
      try {
        // It resolves when the signal aborts or the client is closed.
        await store.elect(lock, { ttl, signal, value: hostname() }, (held) => lead(item, held));
        return;
      } catch (error) {
        onError(error);
        await sleep(retryMs, null, { ref: false });
      }
    }
  };

  const campaigns = new Map<string, AbortController>();
  const rebalance = (): void => {
    const assigned = assign(members.instances.map(memberOf));
    for (const [item, controller] of campaigns) {
      if (assigned.get(item) !== self.id) {
        controller.abort();
        campaigns.delete(item);
      }
    }
    for (const [item, id] of assigned) {
      if (id === self.id && !campaigns.has(item)) {
        const controller = new AbortController();
        campaigns.set(item, controller);
        void campaign(item, controller.signal);
      }
    }
  };
  members.onChange(rebalance);
  rebalance();
  return { setItems: (next) => self.setValue(next) };
}

/** Anybody with write permission can edit a member's key. */
function memberOf({ id, value }: Instance): Member {
  const listed: readonly unknown[] = Array.isArray(value) ? value : [];
  return { id, items: listed.filter((item) => typeof item === 'string') };
}
