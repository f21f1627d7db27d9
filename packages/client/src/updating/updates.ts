import type { Item, Written } from '../../../../src/shared/protocol/answers.js';
import { hasCode, RaftdbError } from '../errors.js';
import type { Reader } from '../reader.js';
import { jittered } from '../requests/back-off.js';
import type { CallOptions } from '../requests/call.js';
import { deepCopy } from '../values/deep-copy.js';
import type { Lifetime, PutOptions } from '../writer.js';
import type { UpdateTime } from './update-time.js';

export interface UpdateOptions extends CallOptions, Lifetime {
  /** `ttl` or `lease` applies only if the update creates the key. Default: true if neither is given. */
  readonly keepTtl?: boolean | undefined;
}

/** Returns the next value of a key. A missing key is `undefined`, and returning `undefined` leaves the key as it is. */
export type Updater<Value> = (value: Value | undefined) => Value | undefined | Promise<Value | undefined>;

export interface Updated<Value> extends Written {
  /** The value at `revision`, which is the key's `modRevision`. Undefined and 0 if the key stays missing. */
  readonly value: Value | undefined;
}

type LifetimeOptions = Pick<PutOptions, 'ttl' | 'lease' | 'keepTtl'>;

interface Update<Value> extends LifetimeOptions {
  readonly store: Pick<Reader, 'getItem' | 'put'>;
  readonly key: string;
  readonly updater: Updater<Value>;
  readonly signal: AbortSignal | undefined;
  readonly time: UpdateTime;
}

interface Queue {
  tail: Promise<unknown> | null;
  /** Of the last two updates. The shorter one counts as usual, so that one outage does not fail the updates behind it. */
  durationsMs: readonly [number, number];
}

const firstPauseMs = 4;
const pauseMsMax = 250;

/** Runs the updates of each key one after the other, since concurrent ones could only make each other fail. */
export class UpdateQueues {
  private readonly queues = new Map<string, Queue>();

  /** @param name - The key in the store. */
  run<Value>(name: string, update: Update<Value>): Promise<Updated<Value>> {
    const queue = this.queues.get(name) ?? { tail: null, durationsMs: [0, 0] };
    const result = this.runInTurn(queue, update);
    const tail = Promise.allSettled([queue.tail, result]).then(() => {
      if (queue.tail === tail) {
        this.queues.delete(name);
      }
    });
    queue.tail = tail;
    this.queues.set(name, queue);
    return result;
  }

  private async runInTurn<Value>(queue: Queue, update: Update<Value>): Promise<Updated<Value>> {
    const { time } = update;
    if (queue.tail !== null) {
      await time.waitForTurn(queue.tail, () => Math.min(...queue.durationsMs));
    }
    const startedMs = time.nowMs;
    try {
      return await swapUntilDone(update);
    } finally {
      queue.durationsMs = [queue.durationsMs[1], time.nowMs - startedMs];
    }
  }
}

async function swapUntilDone<Value>(update: Update<Value>): Promise<Updated<Value>> {
  const { time } = update;
  for (let failures = 0; ; failures += 1) {
    const outcome = await swap(update);
    if (outcome !== 'conflict') {
      return outcome;
    }
    const pauseMs = jittered(Math.min(pauseMsMax, firstPauseMs * 2 ** failures), time.scope.runtime);
    if (!time.allows(pauseMs)) {
      throw conflictError();
    }
    await time.scope.sleep(pauseMs);
  }
}

function conflictError(): RaftdbError {
  const message = 'Other clients kept changing the key, and nothing was written. Increase timeoutMs, or use a lock.';
  return new RaftdbError(message, { code: 'CONDITION_FAILED', status: 412 });
}

/** One compare-and-swap. */
async function swap<Value>(update: Update<Value>): Promise<Updated<Value> | 'conflict'> {
  const { store, key, updater, signal, time } = update;
  const item = await time.request((timeoutMs) => store.getItem<Value>(key, { level: 'consistent', signal, timeoutMs }));
  const ifRevision = item?.modRevision ?? 0;
  const value = await time.runFunction(() => updater(deepCopy(item?.value)));
  if (value === undefined) {
    return { value: item?.value, revision: ifRevision };
  }
  const options = { ...lifetimeAfter(item, update), ifRevision, signal };
  try {
    const { revision } = await time.request((timeoutMs) => store.put(key, value, { ...options, timeoutMs }));
    return { value, revision };
  } catch (error) {
    if (hasCode(error, 'CONDITION_FAILED') && !error.mayHaveHappened) {
      return 'conflict';
    }
    throw error;
  }
}

function lifetimeAfter(item: Item | undefined, options: LifetimeOptions): LifetimeOptions {
  const { ttl, lease, keepTtl = (ttl ?? lease) === undefined } = options;
  if (item === undefined || !keepTtl) {
    return { ttl, lease };
  }
  return (item.lease ?? item.remainingMs) === undefined ? {} : { keepTtl: true };
}
