import { checkOptions, requireText } from '../check-options.js';
import { BackgroundLoop } from '../lifetime/background-loop.js';
import type { Scope } from '../lifetime/scope.js';
import type { ClientParts } from '../reader.js';
import { Pool } from '../requests/pool.js';
import type { Requester } from '../requests/requester.js';
import type { LockOptions } from './acquire.js';
import type { LockWork } from './lock.js';
import { SemaphoreCall } from './semaphore-call.js';
import type { Shared } from './semaphore-call.js';

export interface SemaphoreOptions extends Omit<LockOptions, 'onWait'> {
  /** The work starts once fewer than so many earlier callers are left. Each caller applies its own limit. */
  readonly limit: number;
}

/** By the semaphore's name in the store. */
const sharedOf = new WeakMap<Requester, Map<string, Shared>>();

/** Hundreds of tickets that are taken at once are also renewed at once, each on a new connection, and expire during the handshakes. */
const enteringMax = 8;

/** See `RaftdbClient.semaphore`. */
export async function runWithPermit<Result>(
  client: ClientParts,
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
  const { requester, keyNames } = client;
  const { lifecycle } = requester;
  return lifecycle.run(signal, (scope) => {
    const loop = new BackgroundLoop(scope, { kind: 'lock', name, hasChangingToken: lifecycle.hasChangingToken });
    const shared = share(requester, keyNames.full(name), scope);
    return new SemaphoreCall(client, shared, { name, keyNames, scope, loop, limit, ttl, value, waitMs }).run(work);
  });
}

/** A call's part in what is shared ends with its scope. */
function share(requester: Requester, name: string, scope: Scope): Shared {
  const all = sharedOf.get(requester) ?? new Map<string, Shared>();
  const shared = all.get(name) ?? { callCount: 0, entering: new Pool(requester.lifecycle.work, enteringMax) };
  sharedOf.set(requester, all.set(name, shared));
  shared.callCount += 1;
  scope.own(() => {
    shared.callCount -= 1;
    if (shared.callCount === 0) {
      all.delete(name);
    }
  });
  return shared;
}
