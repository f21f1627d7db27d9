import type { Incremented, Item } from '../../../src/shared/protocol/answers.js';
import type { WriteTargets } from './requests/call.js';

/** A condition on one key, or on the holder of a lock. */
export type TransactionCondition =
  | { readonly key: string; readonly exists: boolean }
  | { readonly key: string; readonly value: unknown; readonly is?: '=' | '!=' | undefined }
  | { readonly key: string; readonly modRevision: number; readonly is?: Comparison | undefined }
  | { readonly key: string; readonly createRevision: number; readonly is?: Comparison | undefined }
  | { readonly key: string; readonly version: number; readonly is?: Comparison | undefined }
  | { readonly key: string; readonly lease: string | null; readonly is?: '=' | '!=' | undefined }
  | { readonly lock: string; readonly fence: number };

export type Comparison = '=' | '!=' | '<' | '>';

/** One step of a transaction. `deletePrefix` needs `literal` for the same prefixes as the method of that name. */
export type Operation =
  | {
      readonly op: 'put';
      readonly key: string;
      readonly value: unknown;
      readonly ttl?: string | undefined;
      readonly lease?: string | undefined;
      readonly keepTtl?: boolean | undefined;
    }
  | {
      readonly op: 'increment';
      readonly key: string;
      readonly by?: number | undefined;
      readonly min?: number | undefined;
      readonly max?: number | undefined;
      readonly ttl?: string | undefined;
      readonly lease?: string | undefined;
    }
  | { readonly op: 'delete' | 'get'; readonly key: string }
  | { readonly op: 'deletePrefix'; readonly prefix: string; readonly literal?: boolean | undefined }
  | {
      readonly op: 'list';
      readonly prefix: string;
      readonly after?: string | undefined;
      readonly limit?: number | undefined;
      readonly keysOnly?: boolean | undefined;
    }
  | ({ readonly op: 'txn' } & Transaction);

/** If all conditions of `if` hold, the operations of `then` run, otherwise those of `else`. */
export interface Transaction {
  readonly if?: readonly TransactionCondition[] | undefined;
  readonly then?: readonly Operation[] | undefined;
  readonly else?: readonly Operation[] | undefined;
}

export type OperationResult =
  | { readonly revision: number }
  | Incremented
  | { readonly deleted: number }
  | { readonly item: Item | null }
  | { readonly items: readonly Item[]; readonly next: string | null }
  | { readonly succeeded: boolean; readonly results: readonly OperationResult[] };

export interface TransactionAnswer {
  /** Whether all conditions held. */
  readonly succeeded: boolean;
  readonly revision: number;
  /** One for each operation that ran. Null if an earlier attempt ran and its results are too long to be remembered. */
  readonly results: readonly OperationResult[] | null;
}

/** What any branch writes. Malformed parts are left for the node to refuse. */
export function targetsOf(transaction: Transaction): WriteTargets {
  const operations = operationsOf(transaction);
  const isText = (name: unknown): boolean => typeof name === 'string';
  return {
    keys: operations
      .flatMap((each) => (each.op === 'put' || each.op === 'increment' || each.op === 'delete' ? each.key : []))
      .filter(isText),
    prefixes: operations.flatMap((each) => (each.op === 'deletePrefix' ? each.prefix : [])).filter(isText),
  };
}

function operationsOf({ then, else: otherwise }: Transaction): Operation[] {
  return [then ?? [], otherwise ?? []].flat().flatMap((each) => (each.op === 'txn' ? operationsOf(each) : each));
}
