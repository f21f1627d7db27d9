import { hasCode, RaftdbError } from '../errors.js';
import type { ClientParts } from '../reader.js';
import type { Pool } from '../requests/pool.js';
import type { Cancel } from '../runtime.js';
import type { Candidate } from './acquire.js';
import { runWithLock } from './lock.js';
import type { HeldLock, LockWork } from './lock.js';
import { readTickets, TicketQueue } from './ticket-queue.js';

/** What the calls of one client at one semaphore share. */
export interface Shared {
  callCount: number;
  /** The calls that are getting their tickets. */
  readonly entering: Pool;
  queue?: TicketQueue;
}

/** A caller takes a lock that nobody else asks for, its ticket, and then waits until fewer than `limit` older tickets exist. */
export class SemaphoreCall {
  private readonly folder: string;
  private readonly endMs: number;
  private hadTicket = false;
  private hasStarted = false;

  /** @param caller - With the name of the semaphore as the program has it. */
  constructor(
    private readonly client: ClientParts,
    private readonly shared: Shared,
    private readonly caller: Candidate & { readonly limit: number },
  ) {
    this.folder = `${caller.name}/tickets/`;
    this.endMs = caller.scope.runtime.nowMs() + (caller.waitMs ?? Infinity);
  }

  async run<Result>(work: LockWork<Result>): Promise<Result> {
    for (;;) {
      const leaveEntering = await this.untilEntering();
      try {
        return await this.runWithTicket(work, leaveEntering);
      } catch (error) {
        // A waiter that has lost its ticket queues again.
        if (!this.hadTicket || this.hasStarted || this.caller.scope.isEnded || !hasCode(error, 'LOCK_LOST')) {
          throw error;
        }
        if (this.leftMs === 0) {
          throw this.lockedError();
        }
      } finally {
        leaveEntering();
      }
    }
  }

  private get leftMs(): number {
    return Math.max(0, this.endMs - this.caller.scope.runtime.nowMs());
  }

  /**
   * Waits for a place among the calls that are getting their tickets. In an outage, the call goes on without one when it is time to fail.
   *
   * @returns What frees the place.
   */
  private untilEntering(): Promise<Cancel> {
    const { scope } = this.caller;
    const leaveQueueByMs = this.hadTicket ? this.endMs : scope.runtime.nowMs() + this.client.requester.timeoutMs;
    return new Promise((enter) => {
      const occupy = (): Promise<void> => new Promise(enter);
      this.shared.entering.run(occupy, { leaveQueueByMs }, scope).catch(enter.bind(null, () => undefined));
    });
  }

  private async runWithTicket<Result>(work: LockWork<Result>, leaveEntering: Cancel): Promise<Result> {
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
      leaveEntering();
      if (!isUncontended) {
        await this.untilTurn(id, held);
      }
      held.signal.throwIfAborted();
      this.hasStarted = true;
      return work(held);
    });
  }

  /** False also if that is unknown after an error, which the queue outlasts without giving up the ticket. */
  private async isUncontended({ signal }: HeldLock): Promise<boolean> {
    if (this.shared.queue?.isOpen === true || this.leftMs === 0) {
      return false;
    }
    const count = await this.client.store.count(this.folder, { level: 'consistent', signal }).catch(() => Infinity);
    return count <= this.caller.limit;
  }

  private async untilTurn(id: string, { signal }: HeldLock): Promise<void> {
    const { client, shared, folder } = this;
    const { scope, limit } = this.caller;
    const waitInQueue = (): Promise<boolean> =>
      scope.child(signal).run((waiting) => {
        shared.queue = shared.queue?.isOpen === true ? shared.queue : new TicketQueue(client, folder);
        return waiting.settlesWithin(shared.queue.turnOf(id, limit, waiting), this.leftMs);
      });
    const hasTurn = this.leftMs > 0 && (await waitInQueue());
    // The copy may lag, so only a consistent read can refuse a caller.
    if (!hasTurn && !(await readTickets(client, folder, signal)).slice(0, limit).includes(id)) {
      throw this.lockedError();
    }
  }

  private lockedError(): RaftdbError {
    const { name, limit } = this.caller;
    const message = `The semaphore ${JSON.stringify(name)} is at its limit of ${limit}. Try again, or raise waitMs.`;
    return new RaftdbError(message, { code: 'LOCKED', status: null });
  }
}
