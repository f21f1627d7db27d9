import type { Item, Written } from '../../../src/api/answers.js';
import { hasCode, RaftdbError } from './errors.js';
import type { Scope } from './lifetime/scope.js';
import type { Reader } from './reader.js';
import { jittered } from './requests/back-off.js';
import type { CallOptions } from './requests/call.js';
import type { Lifetime } from './writer.js';

export interface UpdateOptions extends CallOptions, Lifetime {}

/** Makes the next value of a key from the present one. Undefined is a missing key, and as the result leaves the key as it is. */
export type Updater<Value> = (value: Value | undefined) => Value | undefined | Promise<Value | undefined>;

export interface Updated<Value> extends Written {
  /** The value at `revision`, which is the key's `modRevision`. Undefined and 0 if the key stays missing. */
  readonly value: Value | undefined;
}

interface Update<Value> extends Lifetime {
  readonly store: Pick<Reader, 'getItem' | 'put'>;
  readonly key: string;
  readonly updater: Updater<Value>;
  /** Ends with the caller's signal or the client. */
  readonly scope: Scope;
  readonly signal: AbortSignal | undefined;
  /** By `Runtime.nowMs()`. */
  readonly endMs: number;
}

const firstPauseMs = 4;
const pauseMsMax = 250;

/** The shortest `ttl` that nodes accept. */
const ttlMsMin = 1000;

/** Runs the updates of each key one after the other, since concurrent ones could only make each other fail. */
export class UpdateQueues {
  private readonly tails = new Map<string, Promise<unknown>>();

  /** @param name - The key in the store. */
  run<Value>(name: string, update: Update<Value>): Promise<Updated<Value>> {
    const previous = this.tails.get(name);
    const result = (
      previous === undefined ? Promise.resolve() : inTime(update, previous, 'earlier updates of the key')
    ).then(() => swapUntilDone(update));
    const tail = Promise.allSettled([previous, result]).then(() => {
      if (this.tails.get(name) === tail) {
        this.tails.delete(name);
      }
    });
    this.tails.set(name, tail);
    return result;
  }
}

async function swapUntilDone<Value>(update: Update<Value>): Promise<Updated<Value>> {
  const { scope, endMs } = update;
  for (let conflicts = 0; ; conflicts += 1) {
    const startedMs = scope.runtime.nowMs();
    const updated = await swap(update);
    if (updated !== null) {
      return updated;
    }
    const nowMs = scope.runtime.nowMs();
    const pauseMs = jittered(Math.min(pauseMsMax, firstPauseMs * 2 ** conflicts), scope.runtime);
    // An attempt without the time that the last one took would end with an unknown outcome.
    if (nowMs + pauseMs + 2 * (nowMs - startedMs) >= endMs) {
      const message =
        'Other clients kept changing the key, and nothing was written. Increase timeoutMs, or use a lock.';
      throw new RaftdbError(message, { code: 'CONDITION_FAILED', status: 412 });
    }
    await scope.sleep(pauseMs);
  }
}

/** One compare-and-swap. @returns Null if another write came between. */
async function swap<Value>(update: Update<Value>): Promise<Updated<Value> | null> {
  const { store, key, updater, signal } = update;
  const item = await store.getItem<Value>(key, { level: 'consistent', signal, timeoutMs: leftMs(update) });
  const readMs = update.scope.runtime.nowMs();
  const ifRevision = item?.modRevision ?? 0;
  const value = await inTime(update, Promise.resolve(updater(item?.value)), 'its function');
  if (value === undefined) {
    return { value: item?.value, revision: ifRevision };
  }
  const lifetime = lifetimeOf(update, item, update.scope.runtime.nowMs() - readMs);
  if (lifetime === null) {
    return null;
  }
  try {
    const { revision } = await store.put(key, value, { ...lifetime, ifRevision, signal, timeoutMs: leftMs(update) });
    return { value, revision };
  } catch (error) {
    if (hasCode(error, 'CONDITION_FAILED') && !error.mayHaveHappened) {
      return null;
    }
    throw error;
  }
}

/** The lifetime of the options, or else that of the key. @returns Null if too little of it is left to be written again. */
function lifetimeOf({ ttl, lease }: Lifetime, item: Item | undefined, ageMs: number): Lifetime | null {
  if ((ttl ?? lease) !== undefined) {
    return { ttl, lease };
  }
  if (item?.remainingMs === undefined) {
    return { lease: item?.lease };
  }
  const remainingMs = Math.floor(item.remainingMs - ageMs);
  if (remainingMs < ttlMsMin) {
    return null;
  }
  // A duration has at most nine digits.
  return { ttl: remainingMs < 1e9 ? `${remainingMs}ms` : `${Math.floor(remainingMs / 1000)}s` };
}

function leftMs({ scope, endMs }: Pick<Update<unknown>, 'scope' | 'endMs'>): number {
  return Math.max(1, endMs - scope.runtime.nowMs());
}

async function inTime<Result>(
  update: Pick<Update<unknown>, 'scope' | 'endMs'>,
  work: Promise<Result>,
  what: string,
): Promise<Result> {
  if (!(await update.scope.settlesWithin(work, leftMs(update)))) {
    const message = `The update timed out while it waited for ${what}, and nothing was written. Increase timeoutMs.`;
    throw new RaftdbError(message, { code: 'UNREACHABLE', status: null });
  }
  return work;
}
