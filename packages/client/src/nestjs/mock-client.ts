import { RaftdbClient } from '../client.js';
import type { JsonFormat } from '../json-format.js';
import { Lifecycle } from '../lifetime/lifecycle.js';
import type { HeldLock } from '../locking/lock.js';
import type { Namespace } from '../namespace.js';
import type { Requester } from '../requests/requester.js';
import { systemRuntime } from '../runtime.js';
import { bigintJson } from '../values/bigint-json.js';
import { CallQueue } from './call-queue.js';
import { runHolding } from './held-lock.js';

/** True only for a mock that a test provides in place of the client. The module then leaves out what needs the method. */
export function lacks(client: Partial<RaftdbClient>, method: keyof RaftdbClient): boolean {
  return client[method] === undefined;
}

/** The client's clocks and list of background work. A mock gets ones that nobody else sees. */
export function lifecycleOf(client: object): Lifecycle {
  return internalsOf(client).lifecycle ?? new Lifecycle(systemRuntime);
}

export function formatOf(client: object): JsonFormat {
  return internalsOf(client).format ?? bigintJson;
}

/** The name that a key or lock of the client has in the store. */
export function fullName(client: object, name: string): string {
  const keyNames =
    client instanceof RaftdbClient ? (Reflect.get(client, 'keyNames') as Namespace | undefined) : undefined;
  return keyNames?.full(name) ?? name;
}

/** The client's protected requester. Some mocks invent every property, and others inherit from the class without its fields. */
function internalsOf(client: object): Partial<Pick<Requester, 'lifecycle' | 'format'>> {
  return (
    (client instanceof RaftdbClient ? (Reflect.get(client, 'requester') as Requester | undefined) : undefined) ?? {}
  );
}

/** Runs a decorated method as if it held its lock. @throws Error where the object is a mistake rather than a mock. */
export function runMocked(client: RaftdbClient, name: string, work: () => unknown): Promise<unknown> {
  if (client instanceof Promise) {
    throw new Error(`Cannot acquire ${name}: got a Promise instead of a RaftdbClient. Await it first.`);
  }
  if (process.env.NODE_ENV === 'production') {
    throw new Error(
      `Cannot acquire ${name}: the client lacks lock() or elect(). Provide a RaftdbClient; with NODE_ENV=production, a mock needs these methods.`,
    );
  }
  return runHolding(
    { held: completeLock(client, name), client, nested: new CallQueue(systemRuntime), isExclusive: true },
    work,
  );
}

/** Returns a real lock as it is. What a mocked `lock()` passes becomes a lock that is never lost and writes to the mock. */
export function completeLock(client: RaftdbClient, name: string, given: Partial<HeldLock> = {}): HeldLock {
  if (given.throwIfLost !== undefined) {
    return given as HeldLock;
  }
  const { signal } = new AbortController();
  const neverLost = { ttlMs: Infinity, remainingMs: Infinity, signal, lost: signal, throwIfLost: () => undefined };
  return Object.setPrototypeOf({ name, fence: 1, ...neverLost, ...given }, client) as HeldLock;
}
