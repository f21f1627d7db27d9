import type { Client } from '../workload/client.js';
import { itemsOf } from '../workload/reads.js';
import type { Item, Page } from '../workload/reads.js';
import { write } from '../workload/writes.js';
import { accountPrefix } from './accounts.js';

/** A transaction that changes accounts if they are as they were seen. */
export interface Change {
  /** Conditions: the keys with the revisions and values that they must have. */
  readonly seen: readonly Pick<Item, 'key' | 'modRevision' | 'value'>[];
  /** Whether the conditions ask for the values instead of the revisions. */
  readonly comparesValues: boolean;
  /** New values by key. */
  readonly writes: Readonly<Record<string, string>>;
  /** Name that no other transaction has. */
  readonly name: string;
}

/** A transaction with its answer. */
export interface Transaction extends Change {
  /** Whether its conditions held. */
  readonly succeeded: boolean;
  readonly revision: number;
  /** Where a client's transactions are counted: each writes this key, whether its conditions hold or not. */
  readonly countKey: string;
}

/** What became of a transaction: its answer; `fail`: it did not happen for certain; `unknown`: patience came to its end. */
export type TransactionEnd = Transaction | 'fail' | 'unknown';

/** Sends a transaction until its answer is known. @param see - Told of the accounts that the transaction saw in the end. */
export async function transact(
  client: Client,
  change: Change,
  { patience, see }: { readonly patience: AbortSignal; readonly see: (page: Page) => void },
): Promise<TransactionEnd> {
  const countKey = `transactions/${client.linkName}`;
  const count = { [countKey]: change.name };
  const question = { kind: 'transaction', method: 'POST', path: '/txn', body: bodyOf(change, count) } as const;
  const manner = { isRepeatable: true, paddingBytes: 0, patience };
  const end = await write(client, question, manner, ({ base, output, reply }) => {
    const isRefused = answerIn(reply?.body)?.succeeded === false;
    return { ...base, op: 'putMany', input: { values: isRefused ? count : { ...change.writes, ...count } }, output };
  });
  const answer = answerIn(end.body);
  if (end.outcome !== 'ok' || answer === null) {
    return end.outcome === 'fail' ? 'fail' : 'unknown';
  }
  const { revision, succeeded, results } = answer;
  if (results !== null) {
    see({ revision, items: itemsOf(results.at(-1)), seenBy: `transaction ${change.name}` });
  }
  return { ...change, succeeded, revision, countKey };
}

function bodyOf({ seen, comparesValues, writes }: Change, count: Readonly<Record<string, string>>): string {
  const putsOf = (values: Readonly<Record<string, string>>) =>
    Object.entries(values).map(([key, value]) => ({ op: 'put', key, value }));
  const list = { op: 'list', prefix: accountPrefix };
  return JSON.stringify({
    if: seen.map(({ key, modRevision, value }) => (comparesValues ? { key, value } : { key, modRevision })),
    then: [...putsOf({ ...writes, ...count }), list],
    else: [...putsOf(count), list],
  });
}

interface TransactionAnswer {
  readonly succeeded: boolean;
  readonly revision: number;
  /** Null: too long to be remembered for a repetition. */
  readonly results: readonly unknown[] | null;
}

function answerIn(body: unknown): TransactionAnswer | null {
  return typeof body === 'object' && body !== null && 'succeeded' in body ? (body as TransactionAnswer) : null;
}
