import type { Item } from '../../../../src/shared/protocol/answers.js';
import type { BackgroundLoop } from '../lifetime/background-loop.js';
import type { Scope } from '../lifetime/scope.js';
import type { ClientParts } from '../reader.js';
import type { Requester } from '../requests/requester.js';
import { WatchCache } from '../watching/watch-cache.js';
import { watchEvents } from '../watching/watch.js';

/** While the watch is not connected, as at a limit on watches, the tickets are read this often. */
const pollMs = 1000;

/** By the folder's name in the store. */
const openQueues = new WeakMap<Requester, Map<string, TicketQueue>>();

interface Waiter {
  readonly limit: number;
  /** Called whenever the copy is known to be current. */
  readonly onRead: () => void;
  /** Called if the tickets cannot be read. */
  readonly waitsAfter: (error: unknown) => boolean;
}

interface Waiting extends Waiter {
  readonly start: () => void;
  readonly fail: (error: unknown) => void;
}

/**
 * A copy of a semaphore's tickets, which the waiters of one client share. A copy that has a ticket also has every older one that
 * still exists, so one that lags can delay a waiter, but never start it early.
 */
export class TicketQueue {
  /** By their {@link ticketOf}. */
  private readonly waiters = new Map<string, Waiting>();
  private readonly scope: Scope;
  private tickets: readonly string[] = [];

  private constructor(client: ClientParts, folder: string) {
    const { lifecycle } = client.requester;
    this.scope = lifecycle.work.child();
    // It retries every refusal, because the waiters can do with polling.
    const loop = lifecycle.startLoop(this.scope, { kind: 'copy', name: folder, isPersistent: true });
    // They reject only because the scope has ended.
    void Promise.allSettled([this.watch(client, folder, loop), this.poll(client, folder, loop)]);
  }

  static isOpen({ requester, keyNames }: ClientParts, folder: string): boolean {
    return openQueues.get(requester)?.has(keyNames.full(folder)) === true;
  }

  /** The client's queue for this folder. It closes when its last waiter leaves. */
  static open(client: ClientParts, folder: string): TicketQueue {
    const name = client.keyNames.full(folder);
    const queues = openQueues.get(client.requester) ?? new Map<string, TicketQueue>();
    let queue = queues.get(name);
    if (queue === undefined) {
      queue = new TicketQueue(client, folder);
      openQueues.set(client.requester, queues.set(name, queue));
      queue.scope.own(() => queues.delete(name));
    }
    return queue;
  }

  /**
   * Resolves when fewer than `limit` older tickets exist. The waiter leaves when its scope ends.
   *
   * @throws The error after which the waiter gives up. It would otherwise keep its permit unused.
   */
  turnOf(ticket: string, waiter: Waiter, waiting: Scope): Promise<void> {
    return new Promise((start, fail) => {
      this.waiters.set(ticket, { ...waiter, start, fail });
      waiting.own(() => {
        this.waiters.delete(ticket);
        if (this.waiters.size === 0) {
          this.scope.end();
        }
      });
      this.startTurns();
    });
  }

  private async watch(client: ClientParts, folder: string, loop: BackgroundLoop): Promise<void> {
    const { scope } = this;
    const cache = new WatchCache(scope.runtime);
    const options = { prefixes: folder, initial: true, keysOnly: true };
    for await (const event of watchEvents({ ...client, scope, loop }, options)) {
      cache.take(event);
      this.update(
        ticketsOf(
          [...cache.keys()].flatMap((key) => cache.getItem(key) ?? []),
          folder,
        ),
      );
    }
  }

  /** A waiter that missed its turn would keep its permit unused, and hold up the callers of all other clients. */
  private async poll(client: ClientParts, folder: string, loop: BackgroundLoop): Promise<void> {
    while (await this.scope.pause(pollMs)) {
      if (loop.status.state === 'active') {
        this.confirmRead();
      } else {
        await readTickets(client, folder, this.scope.signal).then(this.update.bind(this), this.refuse.bind(this));
      }
    }
  }

  private update(tickets: readonly string[]): void {
    this.tickets = tickets;
    this.confirmRead();
    this.startTurns();
  }

  private confirmRead(): void {
    for (const { onRead } of this.waiters.values()) {
      onRead();
    }
  }

  private refuse(error: unknown): void {
    for (const { waitsAfter, fail } of this.waiters.values()) {
      if (!waitsAfter(error)) {
        fail(error);
      }
    }
  }

  private startTurns(): void {
    this.tickets.forEach((ticket, olderCount) => {
      const waiter = this.waiters.get(ticket);
      if (waiter !== undefined && olderCount < waiter.limit) {
        waiter.start();
      }
    });
  }
}

/** The tickets that exist now, oldest first. */
export async function readTickets({ store }: ClientParts, folder: string, signal: AbortSignal): Promise<string[]> {
  const items: Item[] = [];
  for await (const item of store.list(folder, { level: 'consistent', keysOnly: true, signal })) {
    items.push(item);
  }
  return ticketsOf(items, folder);
}

/** The key of a ticket is `FOLDER/ID/LEASE`. Any other key in the folder takes no place. */
function ticketsOf(items: readonly Item[], folder: string): string[] {
  return items
    .toSorted((one, other) => one.createRevision - other.createRevision)
    .flatMap(({ key, createRevision }) => {
      const id = /^([^/]+)\/[0-9a-f]+$/.exec(key.slice(folder.length))?.[1];
      return id === undefined ? [] : ticketOf(id, createRevision);
    });
}

/** Names one grant. A copy that lags can still have an earlier grant of the same id, whose response was lost. */
export function ticketOf(id: string, fence: number): string {
  return `${id}/${fence}`;
}
