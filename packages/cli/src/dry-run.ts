import { transactionOperationsMax } from '../../../src/shared/rules/limits.js';
import type { CallOptions, Operation, RaftdbClient } from '../../client/src/index.js';
import { failureOf } from './exit-codes.js';

/**
 * Writes that fail as real ones would, but change nothing. A node checks the permissions, sizes and schemas of both branches of a
 * transaction, and never runs the `else` of one without conditions. The quota is not checked.
 */
export class DryRun {
  constructor(private readonly client: RaftdbClient) {}

  put(key: string, value: unknown, options?: CallOptions): Promise<void> {
    return this.putMany([[key, value]], options);
  }

  putRaw(key: string, contents: Uint8Array, options?: CallOptions): Promise<void> {
    return this.put(key, contents, options);
  }

  putMany(values: readonly (readonly [string, unknown])[], options?: CallOptions): Promise<void> {
    return this.check(
      values.map(([key, value]) => ({ op: 'put', key, value })),
      options,
    );
  }

  async check(operations: readonly Operation[], options?: CallOptions): Promise<void> {
    for (let from = 0; from < operations.length; from += transactionOperationsMax) {
      await this.client.txn({ else: operations.slice(from, from + transactionOperationsMax) }, options);
    }
  }
}

/** `import --dry-run` also serves callers who may not write, so it only warns if the cluster does not check its writes. */
export function uncheckedWarning(error: unknown, command = 'import'): string {
  return `Warning: the schemas were not checked, and the ${command} itself would fail: ${failureOf(error).message}`;
}
