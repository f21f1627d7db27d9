import type { Item } from '../../../../src/api/answers.js';
import { checkOptions, requireText } from '../check-options.js';
import { hasCode, RaftdbError } from '../errors.js';
import { BackgroundLoop } from '../lifetime/background-loop.js';
import type { ClientParts, Reader } from '../reader.js';
import type { Requester } from '../requests/requester.js';
import type { Candidate, LockOptions } from './acquire.js';
import { runWithLock } from './lock.js';
import type { HeldLock, LockWork } from './lock.js';
import { TicketQueue, ticketsInOrder } from './ticket-queue.js';

export interface SemaphoreOptions extends Omit<LockOptions, 'onWait'> {
  /** The work starts once fewer than so many earlier callers are left. Each caller applies its own limit. */
  readonly limit: number;
}

/** See `RaftdbClient.semaphore`. */
export async function runWithPermit<Result>(
  { store, requester, keyNames }: ClientParts,
  name: string,
  options: SemaphoreOptions,
  work: LockWork<Result>,
): Promise<Result> {
  requireText('The name of a semaphore', name);
  checkOptions('semaphore', options, ['limit', 'ttl', 'value', 'waitMs', 'signal']);
  const { limit, ttl, value, waitMs, signal } = options as Partial<SemaphoreOptions>;
  if (name === '' || limit === undefined || typeof work !== 'function') {
    throw new TypeError("semaphore takes a name, a limit and a function: semaphore('locks/a', { limit: 3 }, work).");
  }
  const { lifecycle } = requester;
  return lifecycle.run(signal, (scope) => {
    const loop = new BackgroundLoop(scope, { kind: 'lock', name, hasChangingToken: lifecycle.hasChangingToken });
    return new SemaphoreCall(store, requester, { name, keyNames, scope, loop, limit, ttl, value, waitMs }).run(work);
  });
}

/** A caller takes a lock that nobody else asks for, its ticket, and then waits until fewer than `limit` older tickets exist. */
class SemaphoreCall {
  /** Of the tickets, as the program names it. */
  private readonly folder: string;
  private readonly endMs: number;

  /** @param caller - With the name of the semaphore as the program has it. */
  constructor(
    private readonly store: Reader,
    private readonly requester: Requester,
    private readonly caller: Candidate & Pick<SemaphoreOptions, 'limit'>,
  ) {
    this.folder = `${caller.name}/tickets/`;
    this.endMs = caller.scope.runtime.nowMs() + (caller.waitMs ?? Infinity);
  }

  async run<Result>(work: LockWork<Result>): Promise<Result> {
    const { requester, caller } = this;
    const { scope, keyNames } = caller;
    const progress = { hadTicket: false, hasStarted: false };
    for (;;) {
      const name = keyNames.full(this.folder + scope.runtime.uniqueId());
      const candidate = { ...caller, name, waitMs: this.leftMs, isKnown: progress.hadTicket };
      try {
        return await runWithLock(requester, candidate, async (held) => {
          progress.hadTicket = true;
          caller.loop.succeed();
          await this.untilTurn(held);
          held.signal.throwIfAborted();
          progress.hasStarted = true;
          return work(held);
        });
      } catch (error) {
        // A waiter that has lost its ticket queues again.
        if (!progress.hadTicket || progress.hasStarted || scope.isEnded || !hasCode(error, 'LOCK_LOST')) {
          throw error;
        }
        if (this.leftMs === 0) {
          throw this.lockedError();
        }
      }
    }
  }

  private get leftMs(): number {
    return Math.max(0, this.endMs - this.caller.scope.runtime.nowMs());
  }

  private async untilTurn(held: HeldLock): Promise<void> {
    const hasTurn = this.leftMs > 0 && ((await this.isUncontended(held)) || (await this.getsTurnInTime(held)));
    // The copy may lag, so only a consistent read can refuse a caller.
    if (!hasTurn && !(await this.hasTurnNow(held))) {
      throw this.lockedError();
    }
  }

  /** False also after an error, which the queue outlasts without giving up the ticket. */
  private async isUncontended({ signal }: HeldLock): Promise<boolean> {
    const count = await this.store.count(this.folder, { level: 'consistent', signal }).catch(() => Infinity);
    return count <= this.caller.limit;
  }

  private getsTurnInTime({ name, signal }: HeldLock): Promise<boolean> {
    const { scope, keyNames, limit } = this.caller;
    return scope.child(signal).run((waiting) => {
      const queue = TicketQueue.of(this.requester, keyNames.full(this.folder));
      return waiting.settlesWithin(queue.turnOf(keyNames.full(name), limit, waiting), this.leftMs);
    });
  }

  private async hasTurnNow({ name, signal }: HeldLock): Promise<boolean> {
    const items: Item[] = [];
    for await (const item of this.store.list(this.folder, { level: 'consistent', keysOnly: true, signal })) {
      items.push(item);
    }
    return ticketsInOrder(items).slice(0, this.caller.limit).includes(name);
  }

  private lockedError(): RaftdbError {
    const { name, limit } = this.caller;
    const message = `The semaphore ${JSON.stringify(name)} is at its limit of ${limit}. Try again, or raise waitMs.`;
    return new RaftdbError(message, { code: 'LOCKED', status: null });
  }
}
