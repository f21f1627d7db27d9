import type { Item } from '../../../../src/api/answers.js';
import type { Scope } from '../lifetime/scope.js';
import { Namespace } from '../namespace.js';
import type { Requester } from '../requests/requester.js';
import { KeyCopy } from '../watching/key-copy.js';
import { watchEvents } from '../watching/watch.js';

/** The names of the tickets that these keys hold, oldest first. The key of a lock is its name, a slash and its lease. */
export function ticketsInOrder(items: readonly Item[]): string[] {
  return items
    .toSorted((one, other) => one.createRevision - other.createRevision)
    .map(({ key }) => key.slice(0, key.lastIndexOf('/')));
}

interface Waiter {
  readonly limit: number;
  readonly start: () => void;
}

/** The open queues of each client, by their folder in the store. */
const queuesOf = new WeakMap<Requester, Map<string, TicketQueue>>();

/**
 * A copy of a semaphore's tickets, which the waiters of one client share. A copy that has a ticket also has every older one that
 * still exists, so one that lags can delay a waiter, but never start it early.
 */
export class TicketQueue {
  /** By the name of their ticket in the store. */
  private readonly waiters = new Map<string, Waiter>();
  private readonly scope: Scope;
  private tickets: readonly string[] = [];

  /** The queue of this client for a folder in the store. It closes when its last waiter leaves. */
  static of(requester: Requester, folder: string): TicketQueue {
    const queues = queuesOf.get(requester) ?? new Map<string, TicketQueue>();
    queuesOf.set(requester, queues);
    return queues.get(folder) ?? new TicketQueue(requester, folder, queues);
  }

  private constructor(requester: Requester, folder: string, queues: Map<string, TicketQueue>) {
    this.scope = requester.lifecycle.work.child();
    queues.set(folder, this);
    this.scope.own(() => queues.delete(folder));
    // It rejects only because the scope has ended.
    this.follow(requester, folder).catch(() => undefined);
  }

  /** Resolves when fewer than `limit` older tickets exist. The waiter leaves when its scope ends. */
  turnOf(ticket: string, limit: number, waiting: Scope): Promise<void> {
    return new Promise((start) => {
      this.waiters.set(ticket, { limit, start });
      waiting.own(() => {
        this.waiters.delete(ticket);
        if (this.waiters.size === 0) {
          this.scope.end();
        }
      });
      this.startWaiters();
    });
  }

  /** Retries every refusal. If one lasts, the waiters cannot renew their tickets either, and fail when they ask for new ones. */
  private async follow(requester: Requester, folder: string): Promise<void> {
    const { scope } = this;
    const loop = requester.lifecycle.startLoop(scope, { kind: 'copy', name: folder, isPersistent: true });
    const copy = new KeyCopy(scope.runtime);
    const context = { requester, keyNames: Namespace.root, scope, loop };
    for await (const event of watchEvents(context, { prefixes: folder, initial: true, keysOnly: true })) {
      copy.take(event);
      this.tickets = ticketsInOrder([...copy.keys()].flatMap((key) => copy.getItem(key) ?? []));
      this.startWaiters();
    }
  }

  private startWaiters(): void {
    this.tickets.forEach((ticket, olderCount) => {
      const waiter = this.waiters.get(ticket);
      if (waiter !== undefined && olderCount < waiter.limit) {
        waiter.start();
      }
    });
  }
}
