import { AsyncLocalStorage } from 'node:async_hooks';
import type { RaftdbClient } from '../client.js';
import type { HeldLock } from '../locking/lock.js';
import type { CallQueue } from './call-queue.js';

/** The lock of a running method. */
export interface LockScope {
  readonly held: HeldLock;
  /** Several applications can run in one process, as tests have them. */
  readonly client: RaftdbClient;
  /** The calls that the method starts under the same lock. The lock is kept until they have ended. */
  readonly nested: CallQueue;
  /** False for the methods of a leader, which run side by side and share one queue. */
  readonly isExclusive: boolean;
}

/** Work that runs under a lock. */
interface Holding extends LockScope {
  /** The work that has called this one. */
  readonly outer: Holding | undefined;
  /** A timer that the work has left behind does not hold the lock. */
  isOver: boolean;
}

const current = new AsyncLocalStorage<Holding>();

/**
 * Returns the lock of the running `@Job`, `@WithLock` or `@LeaderOnly` method. Write through it, and stop when its
 * `signal` aborts.
 *
 * @throws Error outside of such a method.
 */
export function heldLock(): HeldLock {
  const holding = current.getStore();
  if (holding === undefined) {
    throw new Error(
      'heldLock() works in methods with @WithLock or @LeaderOnly, in scheduled runs of a @Job, and in what they call.',
    );
  }
  return holding.held;
}

/** The locks that the running method and its callers hold, innermost first. */
export function scopesOfCallers(client: RaftdbClient): LockScope[] {
  const scopes: LockScope[] = [];
  for (let holding = current.getStore(); holding !== undefined; holding = holding.outer) {
    if (!holding.isOver && holding.client === client) {
      scopes.push(holding);
    }
  }
  return scopes;
}

/** The lock of this name, if the running method or one of its callers has it. */
export function scopeOfCaller(client: RaftdbClient, name: string): LockScope | undefined {
  const scopes = scopesOfCallers(client).filter(({ held }) => held.name === name);
  // In the queue of a leader, a call would wait for its own exclusive caller.
  return scopes.find(({ isExclusive }) => isExclusive) ?? scopes[0];
}

/** Runs `work` so that {@link heldLock} finds the lock. */
export async function runHolding(scope: LockScope, work: () => unknown): Promise<unknown> {
  const holding: Holding = { ...scope, outer: current.getStore(), isOver: false };
  try {
    return await current.run(holding, work);
  } finally {
    holding.isOver = true;
  }
}
