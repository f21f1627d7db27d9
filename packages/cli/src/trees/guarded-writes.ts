import { transactionOperationsMax } from '../../../../src/shared/rules/limits.js';
import type { CallOptions, Operation, RaftdbClient, TransactionCondition } from '../../../client/src/index.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';
import type { WriteTarget } from '../import-export/batch-writer.js';
import type { Difference, KeyRevision } from './difference.js';

type Values = readonly (readonly [string, unknown])[];

/** Writes that fail if the store no longer matches the difference that they apply. */
export class GuardedWrites implements WriteTarget {
  readonly keysMax: number = transactionOperationsMax;

  /** @param replaced - Null if puts are unconditional, as in an import. */
  constructor(
    private readonly client: RaftdbClient,
    private readonly replaced: Difference['replaced'] | null,
  ) {}

  put(key: string, value: unknown, options: CallOptions): Promise<unknown> {
    const ifRevision = this.replaced === null ? undefined : (this.replaced.get(key)?.modRevision ?? 0);
    return this.client.put(key, value, { ...options, ifRevision });
  }

  putRaw(key: string, contents: Uint8Array, options: CallOptions): Promise<unknown> {
    return this.put(key, contents, options);
  }

  putMany(values: Values, options: CallOptions): Promise<void> {
    return this.commit(values, [], options);
  }

  /** One transaction. The keys to delete must be unchanged. */
  async commit(values: Values, deleted: readonly KeyRevision[], options: CallOptions): Promise<void> {
    // No condition notices that a key has got a TTL since the comparison.
    const puts = values.map(([key, value]): Operation => ({ op: 'put', key, value, keepTtl: this.replaced?.has(key) }));
    const guards = values.flatMap(([key]) => this.guardsOf(key));
    const transaction = { if: [...guards, ...deleted], then: [...puts, ...deletesOf(deleted)] };
    if (!(await this.client.txn(transaction, options)).succeeded) {
      throw new CommandFailure(
        `Another client changed a key that was to be ${guards.length === 0 ? 'pruned' : 'restored or pruned'}. Review the difference with --dry-run.`,
        exitCodes.refused,
      );
    }
  }

  /**
   * A registration can take a key after the comparison. A condition on `modRevision` would notice that too, but a single key
   * that is written often would then block the recovery of its folder.
   */
  private guardsOf(key: string): TransactionCondition[] {
    if (this.replaced === null) {
      return [];
    }
    const createRevision = this.replaced.get(key)?.createRevision;
    return createRevision === undefined
      ? [{ key, exists: false }]
      : [
          { key, createRevision },
          { key, lease: null },
        ];
  }
}

export function deletesOf(keys: readonly KeyRevision[]): Operation[] {
  return keys.map(({ key }) => ({ op: 'delete', key }));
}
