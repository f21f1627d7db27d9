import { copyLimits } from 'raftdb-client';
import type { RaftdbClient } from 'raftdb-client';
import type { Deletion } from '../../../../../src/shared/protocol/answers.js';
import { transactionOperationsMax } from '../../../../../src/shared/rules/limits.js';
import { valueFrom } from '../../lib/value.js';
import { transferBytesOf } from '../previews.js';

interface Put {
  readonly op: 'put';
  readonly key: string;
  readonly value: unknown;
}

interface RestoreOptions {
  /** Stops before the next request. A write that was sent is awaited. */
  readonly signal: AbortSignal;
  readonly onProgress: (progress: { readonly read: number; readonly written: number }) => void;
}

/**
 * Gives deleted keys their last values again, in one transaction if they fit. It overwrites nothing.
 *
 * It reads all values first, because its own writes push old revisions out of the history.
 */
export async function restoreKeys(
  client: Pick<RaftdbClient, 'getItem' | 'txn'>,
  deletions: readonly Deletion[],
  { signal, onProgress }: RestoreOptions,
): Promise<void> {
  const puts: Put[] = [];
  for (let from = 0; from < deletions.length; from += transactionOperationsMax) {
    const reads = deletions
      .slice(from, from + transactionOperationsMax)
      .map(({ key, revision }) => client.getItem(key, { revision: revision - 1, signal }));
    for (const item of await Promise.all(reads)) {
      // A transaction may have both created and deleted a key.
      puts.push(...(item ? [{ op: 'put', key: item.key, value: item.value } as const] : []));
    }
    onProgress({ read: puts.length, written: 0 });
  }
  let written = 0;
  for (const step of stepsOf(puts)) {
    signal.throwIfAborted();
    const { succeeded } = await client.txn({ if: step.map(({ key }) => ({ key, exists: false })), then: step });
    if (!succeeded) {
      throw new Error('Another client has just written one of these keys. Restore again for the others.');
    }
    written += step.length;
    onProgress({ read: puts.length, written });
  }
}

function* stepsOf(puts: readonly Put[]): Generator<Put[], void> {
  let [step, bytes]: [Put[], number] = [[], 0];
  for (const put of puts) {
    const ownBytes = transferBytesOf(valueFrom(put.value));
    if (step.length === transactionOperationsMax || (step.length > 0 && bytes + ownBytes > copyLimits.bytesMax)) {
      yield step;
      [step, bytes] = [[], 0];
    }
    step.push(put);
    bytes += ownBytes;
  }
  yield* step.length > 0 ? [step] : [];
}
