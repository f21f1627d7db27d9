import type { Item } from '../../../../src/shared/protocol/answers.js';
import { requireDeletable } from '../check-options.js';
import { hasCode, RaftdbError } from '../errors.js';
import type { Reader } from '../reader.js';
import { CopyError } from './copy-error.js';
import { copyLimits, destinationOf, keysMaxOf } from './copy-request.js';
import type { CopyRequest } from './copy-request.js';
import { readStep, writeStep } from './copy-step.js';

export interface Copied {
  readonly keys: number;
  /** The number of transactions. With 1, the whole was atomic. */
  readonly steps: number;
  /** That of the last transaction. */
  readonly revision: number;
}

const scanPageKeys = 5000;

/**
 * Copies or moves a key or a folder, as raftctl does. A copy has the exact value of its source, and its lease or
 * remaining TTL.
 *
 * No concurrent write is lost: a change of a key that was read fails the transaction, and a key that is added to the
 * source later stays there.
 *
 * @param store - A client with the option `json: exactJson`, so that values are copied without being parsed.
 * @throws CopyError with a {@link CopyFailure} as its `reason`, or the `RaftdbError` of a request if no step preceded
 *   it.
 * @throws TypeError if the prefix of a move ends in a letter or digit, unless you pass `literal: true`.
 */
export async function copyKeys(store: Reader, request: CopyRequest): Promise<Copied> {
  if (request.prefix !== true) {
    return copyKey(store, request);
  }
  if (request.move === true) {
    requireDeletable(request.from, request);
  }
  const total = await checkFolder(store, request);
  let copied: Copied | undefined;
  try {
    for await (copied of copyFolder(store, request)) {
      request.onProgress?.({ done: copied.keys, total: Math.max(total, copied.keys) });
    }
  } catch (cause) {
    if (copied === undefined) {
      throw cause;
    }
    const atLeast = cause instanceof RaftdbError && cause.mayHaveHappened ? 'at least ' : '';
    const done = `${request.move === true ? 'Moved' : 'Copied'} ${atLeast}${copied.keys} of ${total} keys`;
    throw new CopyError('partial', `${done}. The others are still in ${JSON.stringify(request.from)}.`, { cause });
  }
  if (copied === undefined) {
    throw missing(request);
  }
  return copied;
}

async function copyKey(store: Reader, request: CopyRequest): Promise<Copied> {
  const options = { level: 'consistent', signal: request.signal } as const;
  const item = await store.getItem(request.from, options);
  if (item === undefined) {
    throw missing(request);
  }
  const key = destinationOf(item, request);
  if (request.overwrite !== true && (await store.getItem(key, options)) !== undefined) {
    throw new CopyError('exists', `The key ${JSON.stringify(key)} already exists.`);
  }
  const revision = await writeStep(store, request, [item]);
  request.onProgress?.({ done: 1, total: 1 });
  return { keys: 1, steps: 1, revision };
}

/** Refuses, before the first write, whatever counts and names can tell. @returns The number of source keys. */
async function checkFolder(store: Reader, request: CopyRequest): Promise<number> {
  const { from, to, signal } = request;
  const options = { level: 'consistent', signal } as const;
  const total = await store.count(from, options);
  if (total === 0) {
    throw missing(request);
  }
  if (total > keysMaxOf(request) && request.inSteps !== true) {
    throw tooLarge(request, `has ${total} keys, and the limit is ${keysMaxOf(request)}`);
  }
  for await (const items of sourcePages(store, request)) {
    items.forEach((item) => destinationOf(item, request));
  }
  const ownKeys = from.startsWith(to) ? total : 0;
  if (request.overwrite !== true && (await store.count(to, options)) > ownKeys) {
    throw new CopyError('exists', `The destination ${JSON.stringify(to)} already has keys.`);
  }
  return total;
}

/** The keys of the source folder without their values. Each page is current, because a listing at a revision shows neither leases nor TTLs. */
export async function* sourcePages(
  store: Reader,
  { from, signal }: CopyRequest,
): AsyncGenerator<readonly Item[], void> {
  let after: string | undefined;
  do {
    const page = await store.page(from, { level: 'consistent', signal, after, keysOnly: true, pageSize: scanPageKeys });
    yield page.items;
    after = page.next ?? undefined;
  } while (after !== undefined);
}

/** Yields the totals after each step. */
async function* copyFolder(store: Reader, request: CopyRequest): AsyncGenerator<Copied, void> {
  let copied: Copied = { keys: 0, steps: 0, revision: 0 };
  let keysMax = keysMaxOf(request);
  let after: string | undefined;
  for (;;) {
    const { items, isLast } = await readStep(store, request, { after, keysMax });
    if (items.length === 0) {
      return;
    }
    if (!isLast && request.inSteps !== true) {
      throw tooLarge(request, `has more than ${copyLimits.bytesMax / 2 ** 20} MiB of values or ${keysMax} keys`);
    }
    try {
      const revision = await writeStep(store, request, items);
      copied = { keys: copied.keys + items.length, steps: copied.steps + 1, revision };
    } catch (error) {
      // The body limit is a setting of the cluster, and may be below its default.
      if (!hasCode(error, 'BODY_TOO_LARGE') || items.length === 1) {
        throw error;
      }
      if (request.inSteps !== true) {
        throw tooLarge(request, 'exceeds the body-bytes-max of this cluster');
      }
      keysMax = Math.ceil(items.length / 2);
      continue;
    }
    yield copied;
    if (isLast) {
      return;
    }
    after = items.at(-1)?.key;
  }
}

function missing({ from, prefix }: CopyRequest): CopyError {
  const name = JSON.stringify(from);
  return new CopyError('missing', prefix === true ? `No key begins with ${name}.` : `The key ${name} does not exist.`);
}

function tooLarge({ from, move }: CopyRequest, why: string): CopyError {
  const verb = move === true ? 'move' : 'copy';
  return new CopyError('tooLarge', `${JSON.stringify(from)} is too large to ${verb} atomically: it ${why}.`);
}
