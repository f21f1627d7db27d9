import type { Item, Written } from '../../../../src/api/answers.js';
import { hasCode, RaftdbError } from '../errors.js';
import type { Reader } from '../reader.js';
import { jittered } from '../requests/back-off.js';
import type { CallOptions } from '../requests/call.js';
import { deepCopy } from '../values/deep-copy.js';
import type { Lifetime } from '../writer.js';
import { updateTimeout } from './update-time.js';
import type { UpdateTime } from './update-time.js';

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
  readonly signal: AbortSignal | undefined;
  readonly time: UpdateTime;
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
    const turn = previous === undefined ? Promise.resolve() : update.time.waitForTurn(previous);
    const result = turn.then(() => swapUntilDone(update));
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
  const { time } = update;
  for (let failures = 0; ; failures += 1) {
    const outcome = await swap(update);
    if (typeof outcome === 'object') {
      return outcome;
    }
    const pauseMs = jittered(Math.min(pauseMsMax, firstPauseMs * 2 ** failures), time.scope.runtime);
    if (!time.allows(pauseMs)) {
      throw outcome === 'conflict' ? conflictError() : updateTimeout('the key to expire');
    }
    await time.scope.sleep(pauseMs);
  }
}

function conflictError(): RaftdbError {
  const message = 'Other clients kept changing the key, and nothing was written. Increase timeoutMs, or use a lock.';
  return new RaftdbError(message, { code: 'CONDITION_FAILED', status: 412 });
}

/** One compare-and-swap. */
async function swap<Value>(update: Update<Value>): Promise<Updated<Value> | 'conflict' | 'expiring'> {
  const { store, key, updater, signal, time } = update;
  const item = await time.request((timeoutMs) => store.getItem<Value>(key, { level: 'consistent', signal, timeoutMs }));
  const readMs = time.nowMs;
  const ifRevision = item?.modRevision ?? 0;
  const value = await time.runFunction(() => updater(deepCopy(item?.value)));
  if (value === undefined) {
    return { value: item?.value, revision: ifRevision };
  }
  const lifetime = lifetimeOf(update, item, time.nowMs - readMs);
  if (lifetime === null) {
    return 'expiring';
  }
  try {
    const options = { ...lifetime, ifRevision, signal };
    const { revision } = await time.request((timeoutMs) => store.put(key, value, { ...options, timeoutMs }));
    return { value, revision };
  } catch (error) {
    if (hasCode(error, 'CONDITION_FAILED') && !error.mayHaveHappened) {
      return 'conflict';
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
