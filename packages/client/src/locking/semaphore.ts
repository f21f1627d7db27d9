import { checkOptions, requireText } from '../check-options.js';
import { BackgroundLoop } from '../lifetime/background-loop.js';
import type { ClientParts } from '../reader.js';
import type { LockOptions } from './acquire.js';
import type { LockWork } from './lock.js';
import { SemaphoreCall } from './semaphore-call.js';

export interface SemaphoreOptions extends Omit<LockOptions, 'onWait'> {
  /**
   * How many callers may work at a time. The store does not know the limit: if callers disagree, each applies its own,
   * and the largest is never exceeded.
   */
  readonly limit: number;
}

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
    return new SemaphoreCall(client, { name, keyNames, scope, loop, limit, ttl, value, waitMs }).run(work);
  });
}
