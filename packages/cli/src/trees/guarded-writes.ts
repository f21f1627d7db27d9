import { transactionOperationsMax, ttlMsMin } from '../../../../src/shared/rules/limits.js';
import type {
  CallOptions,
  Operation,
  PutOptions,
  RaftdbClient,
  TransactionCondition,
} from '../../../client/src/index.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';
import type { WriteTarget } from '../import-export/batch-writer.js';
import type { Difference, KeyRevision } from './difference.js';

type Values = readonly (readonly [string, unknown])[];
type Lifetime = Pick<PutOptions, 'ttl' | 'keepTtl'>;

/** Writes that fail if the store no longer matches the difference that they apply. */
export class GuardedWrites implements WriteTarget {
  readonly keysMax: number = transactionOperationsMax;

  /** @param replaced - Null if puts are unconditional, as in an import. */
  constructor(
    private readonly client: RaftdbClient,
    private readonly replaced: Difference['replaced'] | null,
    private readonly deadlines: Difference['deadlines'],
  ) {}

  async put(key: string, value: unknown, options: CallOptions): Promise<unknown> {
    const ifRevision = this.replaced === null ? undefined : (this.replaced.get(key)?.modRevision ?? 0);
    const lifetime = this.lifetimeOf(key, {});
    return lifetime && this.client.put(key, value, { ...options, ...lifetime, ifRevision });
  }

  putRaw(key: string, contents: Uint8Array, options: CallOptions): Promise<unknown> {
    return this.put(key, contents, options);
  }

  putMany(values: Values, options: CallOptions): Promise<void> {
    return this.commit(values, [], options);
  }

  /** One transaction. The keys to delete must be unchanged. */
  async commit(values: Values, deleted: readonly KeyRevision[], options: CallOptions): Promise<void> {
    const puts = values.flatMap(([key, value]): Operation[] => {
      // No condition notices that a key has got a TTL since the comparison.
      const lifetime = this.lifetimeOf(key, { keepTtl: this.replaced?.has(key) });
      return lifetime === null ? [] : [{ op: 'put', key, value, ...lifetime }];
    });
    const guards = values.flatMap(([key]) => this.guardsOf(key));
    const transaction = { if: [...guards, ...deleted], then: [...puts, ...deletesOf(deleted)] };
    if (!(await this.client.txn(transaction, options)).succeeded) {
      throw new CommandFailure(
        `Another client changed a key that was to be ${guards.length === 0 ? 'pruned' : 'restored or pruned'}. Review the difference with --dry-run.`,
        exitCodes.refused,
      );
    }
  }

  /** Null if the key has less than the shortest TTL left, and so is not written. @param permanent - For a key without a deadline. */
  private lifetimeOf(key: string, permanent: Lifetime): Lifetime | null {
    const deadlineMs = this.deadlines?.get(key);
    if (deadlineMs === undefined) {
      return permanent;
    }
    const ttlMs = Math.floor(deadlineMs - performance.now());
    return ttlMs < ttlMsMin ? null : { ttl: `${ttlMs}ms` };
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
