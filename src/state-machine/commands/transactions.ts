import type { LeaseId, Lifetime, PutLifetime } from './lifetimes.js';
import type { Value } from './values.js';

/** Longest `results` of a transaction that are remembered for a retry, in bytes. */
export const rememberedResultsBytesMax = 1024;

/** The numbers of a key that a condition can ask for. They are 0 if there is no such key. */
export type KeyNumber = 'createRevision' | 'modRevision' | 'version';

/** A condition on one key. */
export type TransactionCondition = NumberCondition | ValueCondition | LeaseCondition;

/** Bytes equal only the same bytes; for JSON texts see `JsonMatcher`. Without the key it does not hold, even with `!=`. */
export interface ValueCondition extends Value {
  readonly key: string;
  readonly field: 'value';
  readonly is: '=' | '!=';
}

export interface NumberCondition {
  readonly key: string;
  readonly field: KeyNumber;
  readonly is: '=' | '!=' | '<' | '>';
  readonly number: number;
}

/**
 * Needs `leaseLevel`.
 *
 * - `lease`: the key has this lease; 0: it has none, or there is no such key.
 * - `fence`: the lock that `key` names is held with this fence.
 */
export interface LeaseCondition {
  readonly key: string;
  readonly field: 'lease' | 'fence';
  readonly is: '=' | '!=';
  readonly number: number;
}

/** The write of one key. */
export interface KeyWrite extends Value {
  readonly key: string;
  /** Missing if the key is permanent. Needs `leaseLevel`. */
  readonly lifetime?: PutLifetime;
}

/** Adds to the integer of a key, which is 0 while the key is missing. All numbers are safe integers. Needs `incrementLevel`. */
export interface Increment {
  readonly key: string;
  readonly by: number;
  /** The bounds of the sum, both included. */
  readonly min: number;
  readonly max: number;
  /** Only for a key that the increment creates. An existing one keeps its own. */
  readonly lifetime?: Lifetime;
}

export type Operation =
  | ({ readonly op: 'put' } & KeyWrite)
  | ({ readonly op: 'increment' } & Increment)
  | { readonly op: 'delete' | 'get'; readonly key: string }
  | { readonly op: 'deletePrefix'; readonly prefix: string }
  | {
      readonly op: 'list';
      readonly prefix: string;
      /** The page begins after this key; null: at the first one. */
      readonly after: string | null;
      readonly limit: number;
      readonly keysOnly: boolean;
    }
  | ({ readonly op: 'txn' } & Transaction);

/**
 * If all conditions hold, the operations of `then` run in order, otherwise those of `else`.
 *
 * Every condition, also of inner transactions, is decided before the first write. Each operation sees the writes before
 * it. All writes have one revision.
 */
export interface Transaction {
  readonly if: readonly TransactionCondition[];
  readonly then: readonly Operation[];
  readonly else: readonly Operation[];
}

/** The operations of both branches. Those of an inner transaction follow it. */
export function operationsOf({ then, else: otherwise }: Transaction): Operation[] {
  return [...then, ...otherwise].flatMap((operation) =>
    operation.op === 'txn' ? [operation, ...operationsOf(operation)] : [operation],
  );
}

/** The conditions of a transaction and of all inner ones. */
export function conditionsOf(transaction: Transaction): TransactionCondition[] {
  const inner = operationsOf(transaction).filter((operation) => operation.op === 'txn');
  return [transaction, ...inner].flatMap((each) => each.if);
}

/** The lease of each put or increment among these operations that has one, with its key. */
export function leasedPutsOf(operations: readonly Operation[]): { readonly lease: LeaseId; readonly key: string }[] {
  return operations.flatMap((operation) =>
    'lifetime' in operation && operation.lifetime !== undefined && 'lease' in operation.lifetime
      ? [{ lease: operation.lifetime.lease, key: operation.key }]
      : [],
  );
}

/** Whether an operation can add data. {@link operationsOf} lists the contents of a `txn` after it. */
const addsData: Readonly<Record<Operation['op'], boolean>> = {
  put: true,
  increment: true,
  delete: false,
  deletePrefix: false,
  get: false,
  list: false,
  txn: false,
};

/** Whether any branch writes a key. */
export function mayPut(transaction: Transaction): boolean {
  return operationsOf(transaction).some(({ op }) => addsData[op]);
}
