import { hasCode, RaftdbClient, RaftdbError } from 'raftdb-client';
import type {
  Deleted,
  DeleteOptions,
  History,
  HistoryOptions,
  Item,
  Operation,
  PastChange,
  PutOptions,
  ReadOptions,
  TransactionAnswer,
  Written,
} from 'raftdb-client';
import { queryOf } from '../lib/route.js';

/**
 * Keeps keys such as `/a`, `a//b` and `a/../b` out of the path. A proxy that strips a prefix, such as nginx, decodes
 * and normalizes the path, so the request would reach another key.
 */
export class ProxySafeClient extends RaftdbClient {
  override async getItem<Value = unknown>(key: string, options: ReadOptions = {}): Promise<Item<Value> | undefined> {
    if (survivesInPath(key)) {
      return super.getItem(key, options);
    }
    try {
      return await this.read<Item<Value>>(readPath(key, options, { meta: 'true' }), options);
    } catch (error) {
      if (hasCode(error, 'KEY_NOT_FOUND')) {
        return undefined;
      }
      throw error;
    }
  }

  override async *history<Value = unknown>(
    key: string,
    options: HistoryOptions = {},
  ): AsyncGenerator<PastChange<Value>, void> {
    if (survivesInPath(key)) {
      yield* super.history<Value>(key, options);
      return;
    }
    let { before } = options;
    do {
      const path = readPath(key, options, { history: 'true', before, limit: options.pageSize });
      const page = await this.read<History<Value>>(path, options);
      yield* page.changes;
      before = page.next ?? undefined;
    } while (before !== undefined);
  }

  override async put(key: string, value: unknown, options: PutOptions = {}): Promise<Written> {
    if (survivesInPath(key)) {
      return super.put(key, value, options);
    }
    const { revision } = await this.transact(
      { op: 'put', key, value, ttl: options.ttl, lease: options.lease },
      options,
    );
    return { revision };
  }

  override async delete(key: string, options: DeleteOptions = {}): Promise<Deleted> {
    if (survivesInPath(key)) {
      return super.delete(key, options);
    }
    const { revision, results } = await this.transact({ op: 'delete', key }, options);
    return { revision, deleted: (results?.[0] as Partial<Deleted> | undefined)?.deleted ?? 0 };
  }

  private async transact(
    write: Extract<Operation, { readonly key: string }>,
    { ifRevision, signal, timeoutMs }: DeleteOptions,
  ): Promise<TransactionAnswer> {
    if (typeof ifRevision !== 'number') {
      throw new Error('the console writes a key only against the revision that it showed');
    }
    const transaction = { if: [{ key: write.key, modRevision: ifRevision }], then: [write] };
    const answer = await this.txn(transaction, { signal, timeoutMs });
    if (!answer.succeeded) {
      throw new RaftdbError('The condition failed and nothing was changed.', { code: 'CONDITION_FAILED', status: 412 });
    }
    return answer;
  }
}

function survivesInPath(key: string): boolean {
  return key.split('/').every((part) => !['', '.', '..'].includes(part));
}

function readPath(
  key: string,
  { level, minRevision, revision }: ReadOptions,
  others: Parameters<typeof queryOf>[0],
): string {
  return `/key/${queryOf({ key, ...others, level, 'min-revision': minRevision, revision })}`;
}
