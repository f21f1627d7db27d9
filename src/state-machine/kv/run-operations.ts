import { ByteWriter } from '../../shared/lib/bytes.js';
import { readLifetimeLevel } from '../commands/levels.js';
import { shownLifetime } from '../commands/lifetimes.js';
import type { PutLifetime } from '../commands/lifetimes.js';
import type { RangeItem } from '../commands/results.js';
import { transactionReadBytesMax } from '../../shared/rules/limits.js';
import type { Operation } from '../commands/transactions.js';
import { itemJson, lifetimeJson, sumJson } from '../json/item-json.js';
import type { PendingView } from '../keyspace/index.js';
import type { Decided } from './conditions.js';

/**
 * Runs the operations of a transaction on its pending writes.
 *
 * @returns Their results as a JSON array; null if the reads return too much. The array is remembered and hashed, so neither its text
 *   nor the way in which reads are counted may change within a feature level.
 */
export function runOperations(writes: PendingView, { operations }: Decided, level: number): Uint8Array | null {
  const run = new Run(writes, level);
  run.all(operations);
  return run.isTooLarge ? null : run.results.take();
}

class Run {
  readonly results = new ByteWriter();
  /** The length of the items that were read, as JSON: values in bytes, the rest in UTF-16 units. */
  private readLength = 0;

  constructor(
    private readonly writes: PendingView,
    private readonly level: number,
  ) {}

  /** Nothing more is read once this is true. */
  get isTooLarge(): boolean {
    return this.readLength > transactionReadBytesMax;
  }

  all(operations: Decided['operations']): void {
    this.add('[');
    for (const [position, operation] of operations.entries()) {
      if (this.isTooLarge) {
        return;
      }
      this.add(position === 0 ? '{' : ',{');
      this.one(operation);
      this.add('}');
    }
    this.add(']');
  }

  private one(operation: Decided['operations'][number]): void {
    const { writes } = this;
    switch (operation.op) {
      case 'put':
        writes.put(operation);
        this.add(
          `"revision":${writes.revision}${operation.sum === undefined ? '' : sumJson(operation.sum, operation.remainingMs)}`,
        );
        break;
      case 'increment':
        throw new Error('a transaction with a refused increment does not run');
      case 'delete':
        this.add(`"deleted":${writes.delete(operation.key)}`);
        break;
      case 'deletePrefix':
        this.add(`"deleted":${writes.deletePrefix(operation.prefix)}`);
        break;
      case 'get': {
        const { key } = operation;
        const stored = writes.get(key);
        this.add('"item":');
        if (stored === undefined) {
          this.add('null');
        } else {
          // Spreading `stored` would double the cost of the operation.
          const { value, isBytes, createRevision, modRevision, version, lifetime } = stored;
          this.item({ key, value, isBytes, createRevision, modRevision, version }, lifetime, false);
        }
        break;
      }
      case 'list':
        this.list(operation);
        break;
      case 'txn':
        this.add(`"succeeded":${operation.succeeded},"results":`);
        this.all(operation.operations);
    }
  }

  private list(operation: Extract<Operation, { op: 'list' }>): void {
    let separator = '';
    this.add('"items":[');
    const next = this.writes.visitPage(operation, (item, { lifetime }) => {
      this.add(separator);
      this.item(item, lifetime, operation.keysOnly);
      separator = ',';
    });
    this.add(`],"next":${JSON.stringify(next)}`);
  }

  private item(item: RangeItem, lifetime: PutLifetime | undefined, keysOnly: boolean): void {
    const further = this.level >= readLifetimeLevel ? lifetimeJson(shownLifetime(lifetime)) : '';
    for (const part of this.isTooLarge ? [] : itemJson(item, keysOnly, further)) {
      this.readLength += part.length;
      this.add(part);
    }
  }

  private add(part: string | Uint8Array): void {
    if (typeof part === 'string') {
      this.results.rawText(part);
    } else {
      this.results.raw(part);
    }
  }
}
