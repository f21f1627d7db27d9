import type { Item } from '../../../../src/shared/protocol/answers.js';
import { exactJson, isRawJson } from '../exact-json.js';
import type { Reader } from '../reader.js';
import type { Operation, TransactionCondition } from '../transactions.js';
import { isBytes, utf8Length } from '../values/bytes.js';
import { CopyError } from './copy-error.js';
import { copyLimits, destinationOf, refuseLockHolder } from './copy-request.js';
import type { CopyRequest } from './copy-request.js';

/** The source keys of one transaction. */
export interface Step {
  readonly items: readonly Item[];
  readonly isLast: boolean;
}

const ttlSecondsMin = 1;

/** Reads the current state, because a read at a revision shows neither leases nor TTLs. */
export async function readStep(
  store: Reader,
  { from, signal }: CopyRequest,
  range: { readonly after: string | undefined; readonly keysMax: number },
): Promise<Step> {
  const items: Item[] = [];
  let { after } = range;
  let bytes = 0;
  do {
    const pageSize = range.keysMax + 1 - items.length;
    const page = await store.page(from, { after, pageSize, level: 'consistent', signal });
    for (const item of page.items) {
      bytes += sizeOf(item.value);
      if (items.length === range.keysMax || (items.length > 0 && bytes > copyLimits.bytesMax)) {
        return { items, isLast: false };
      }
      items.push(item);
    }
    after = page.next ?? undefined;
  } while (after !== undefined);
  return { items, isLast: true };
}

function sizeOf(value: unknown): number {
  return isBytes(value) ? value.length : utf8Length(exactJson.stringify(value));
}

/** Writes the copies in one transaction, provided that every source and destination key is still as it was read. @returns Its revision. */
export async function writeStep(store: Reader, request: CopyRequest, items: readonly Item[]): Promise<number> {
  const copies = items.map((item) => ({ item, key: destinationOf(item, request) }));
  const puts = copies.map(({ item, key }) => putOf(item, key));
  const deletes = request.move === true ? items.map(({ key }): Operation => ({ op: 'delete', key })) : [];
  const replaced = await Promise.all(copies.map(({ key }) => itemToReplace(store, request, key)));
  const conditions = [
    ...items.map(({ key, modRevision }) => ({ key, modRevision })),
    ...copies.map(({ key }, index) => destinationGuard(key, replaced[index])),
  ];
  request.signal?.throwIfAborted();
  const { succeeded, revision } = await store.txn({ if: conditions, then: [...deletes, ...puts] });
  if (!succeeded) {
    throw new CopyError('changed', 'A source or destination key changed after it was read. Check it, and retry.');
  }
  copies.forEach(({ item, key }, index) => request.onCopied?.({ source: item, key, replaced: replaced[index] }));
  return revision;
}

function putOf({ value, lease, remainingMs }: Item, key: string): Operation {
  if (typeof value !== 'object' || !(value === null || isBytes(value) || isRawJson(value))) {
    throw new TypeError('copyKeys needs a client with the option `json: exactJson`, so that no value is altered.');
  }
  if (lease !== undefined || remainingMs === undefined) {
    return { op: 'put', key, value, lease };
  }
  return { op: 'put', key, value, ttl: `${Math.max(ttlSecondsMin, Math.ceil(remainingMs / 1000))}s` };
}

async function itemToReplace(
  store: Reader,
  { overwrite, signal }: CopyRequest,
  key: string,
): Promise<Item | undefined> {
  return overwrite === true ? store.getItem(key, { level: 'consistent', signal }) : undefined;
}

function destinationGuard(key: string, present: Item | undefined): TransactionCondition {
  if (present === undefined) {
    return { key, exists: false };
  }
  refuseLockHolder(present);
  return { key, modRevision: present.modRevision };
}
