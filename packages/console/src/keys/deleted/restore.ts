import { copyLimits } from 'raftdb-client';
import type { RaftdbClient } from 'raftdb-client';
import type { Deletion } from '../../../../../src/shared/protocol/answers.js';
import { transactionOperationsMax } from '../../../../../src/shared/rules/limits.js';
import { formatCount, plural } from '../../lib/format.js';
import { valueFrom } from '../../lib/value.js';
import { transferBytesOf } from '../previews.js';
import type { Selection } from '../tree/key-tree.js';
import { readDeletions } from './deletions.js';
import { lastValues } from './last-values.js';

interface Put {
  readonly op: 'put';
  readonly key: string;
  readonly value: unknown;
}

interface RestoreOptions {
  /** Where the keys are. */
  readonly place: Selection;
  /** Stops before the next request. A write that was sent is awaited. */
  readonly signal: AbortSignal;
  readonly report: (progress: string) => void;
}

/** A restore that has written some of its keys. `cause` is what stopped the next step. */
export class PartialRestoreError extends Error {}

/**
 * Gives deleted keys their last values again, in one transaction if they fit. It skips keys that were written or erased since.
 *
 * It reads all values first, because its own writes push old revisions out of the history.
 *
 * @returns The number of restored keys.
 */
export async function restoreKeys(
  client: Pick<RaftdbClient, 'getItem' | 'page' | 'request' | 'txn'>,
  deletions: readonly Deletion[],
  { place, signal, report }: RestoreOptions,
): Promise<number> {
  const values = new Map<string, unknown>();
  for await (const items of lastValues(client, deletions, { prefix: place.name, signal })) {
    items.forEach(({ key, value }) => values.set(key, value));
    report(`${formatCount(values.size)} of ${plural(deletions.length, 'value')} read`);
  }
  const current = new Map((await readDeletions(client, place, signal)).map(({ key, revision }) => [key, revision]));
  const puts = deletions
    .filter(({ key, revision }) => values.has(key) && current.get(key) === revision)
    .map(({ key }): Put => ({ op: 'put', key, value: values.get(key) }));
  let written = 0;
  const done = (): string => `${formatCount(written)} of ${plural(puts.length, 'key')}`;
  try {
    for (const step of stepsOf(puts)) {
      signal.throwIfAborted();
      const { succeeded } = await client.txn({ if: step.map(({ key }) => ({ key, exists: false })), then: step });
      if (!succeeded) {
        throw new Error('Another client has just written one of these keys.');
      }
      written += step.length;
      report(`${done()} restored`);
    }
  } catch (cause) {
    throw written === 0 ? cause : new PartialRestoreError(`The restore stopped after ${done()}`, { cause });
  }
  return written;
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
