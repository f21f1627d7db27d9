import { hasCode, RaftdbError } from '../errors.js';
import { RetryLimit } from '../lifetime/retry-limit.js';
import type { ClientParts } from '../reader.js';
import type { Cancel } from '../runtime.js';
import type { Candidate } from './acquire.js';
import { runWithLock } from './lock.js';
import type { HeldLock, LockWork } from './lock.js';
import { readTickets, ticketOf, TicketQueue } from './ticket-queue.js';

/** A caller that loses so many tickets without once reading the queue is in no outage: something refuses its reads and renewals. */
const blindTicketsMax = 3;

/** A caller takes a lock that nobody else asks for, its ticket, and then waits until fewer than `limit` older tickets exist. */
export class SemaphoreCall {
  private readonly folder: string;
  private readonly endMs: number;
  private hadTicket = false;
  private hasStarted = false;
  /** The tickets that it has taken since it could last read the queue. */
  private blindTicketCount = 0;

  /** @param caller - With the name of the semaphore as the program has it. */
  constructor(
    private readonly client: ClientParts,
    private readonly caller: Candidate & { readonly limit: number },
  ) {
    this.folder = `${caller.name}/tickets/`;
    this.endMs = caller.scope.runtime.nowMs() + (caller.waitMs ?? Infinity);
  }

  async run<Result>(work: LockWork<Result>): Promise<Result> {
    for (;;) {
      const releaseSlot = await this.enterTicketRequests();
      try {
        return await this.runWithTicket(work, releaseSlot);
      } catch (error) {
        this.throwUnlessQueuingAgain(error);
      } finally {
        releaseSlot();
      }
    }
  }

  /** A waiter that has lost its ticket queues again. @throws What ends the call instead. */
  private throwUnlessQueuingAgain(error: unknown): void {
    if (!this.hadTicket || this.hasStarted || !hasCode(error, 'LOCK_LOST')) {
      throw error;
    }
    this.caller.scope.throwIfAborted();
    if (this.blindTicketCount >= blindTicketsMax) {
      throw error;
    }
    if (this.leftMs === 0) {
      throw this.lockedError();
    }
  }

  private get leftMs(): number {
    return Math.max(0, this.endMs - this.caller.scope.runtime.nowMs());
  }

  /** In an outage, a call without a ticket stops waiting here after one call timeout, and then fails with its own request. */
  private enterTicketRequests(): Promise<Cancel> {
    const { requester } = this.client;
    const { scope, keyNames } = this.caller;
    const leaveQueueByMs = this.hadTicket ? this.endMs : scope.runtime.nowMs() + requester.timeoutMs;
    return requester.ticketRequests.enter(keyNames.full(this.folder), leaveQueueByMs, scope);
  }

  private async runWithTicket<Result>(work: LockWork<Result>, releaseSlot: Cancel): Promise<Result> {
    const { client, caller, folder } = this;
    const { scope, keyNames, limit } = caller;
    // The tickets of callers that are only refused would make each other fail while the permits are free.
    if (caller.waitMs === 0 && (await readTickets(client, folder, scope.signal)).length >= limit) {
      throw this.lockedError();
    }
    const id = scope.runtime.uniqueId();
    const candidate = { ...caller, name: keyNames.full(folder + id), waitMs: this.leftMs, isKnown: this.hadTicket };
    return runWithLock(client.requester, candidate, async (held) => {
      this.hadTicket = true;
      caller.loop.succeed();
      const isUncontended = await this.isUncontended(held);
      releaseSlot();
      if (!isUncontended) {
        await this.untilTurn(ticketOf(id, held.fence), held);
      }
      held.signal.throwIfAborted();
      this.hasStarted = true;
      return work(held);
    });
  }

  /** False also if that is unknown after an error, which the queue outlasts without giving up the ticket. */
  private async isUncontended({ signal }: HeldLock): Promise<boolean> {
    if (TicketQueue.isOpen(this.client, this.folder) || this.leftMs === 0) {
      return false;
    }
    const count = await this.client.store.count(this.folder, { level: 'consistent', signal }).catch(() => Infinity);
    return count <= this.caller.limit;
  }

  private async untilTurn(ticket: string, held: HeldLock): Promise<void> {
    const { client, folder } = this;
    const { scope, limit } = this.caller;
    const { signal } = held;
    const retries = new RetryLimit(scope.runtime, held);
    const onRead = (): void => {
      this.blindTicketCount = 0;
      retries.reset();
    };
    const waiter = { limit, onRead, waitsAfter: retries.allows.bind(retries) };
    const waitInQueue = (): Promise<boolean> =>
      scope.child(signal).run(async (waiting) => {
        const turn = TicketQueue.open(client, folder).turnOf(ticket, waiter, waiting);
        return (await waiting.settlesWithin(turn, this.leftMs)) && turn.then(() => true);
      });
    this.blindTicketCount += 1;
    const hasTurn = this.leftMs > 0 && (await waitInQueue());
    // The copy may lag, so only a consistent read can refuse a caller.
    if (!hasTurn && !(await readTickets(client, folder, signal)).slice(0, limit).includes(ticket)) {
      throw this.lockedError();
    }
  }

  private lockedError(): RaftdbError {
    const { name, limit } = this.caller;
    const message = `The semaphore ${JSON.stringify(name)} is at its limit of ${limit}. Try again, or raise waitMs.`;
    return new RaftdbError(message, { code: 'LOCKED', status: null });
  }
}
