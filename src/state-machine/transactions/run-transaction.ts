import { ByteWriter } from '../../lib/bytes.js';
import type { Fence } from '../commands/commands.js';
import type { LeaseId, Lifetime } from '../commands/lifetimes.js';
import type { Result } from '../commands/result-handlers.js';
import type { RangeItem } from '../commands/results.js';
import { transactionReadBytesMax } from '../commands/transactions.js';
import type { NumberCondition, Operation, Transaction, TransactionCondition } from '../commands/transactions.js';
import { itemJson } from '../json/item-json.js';
import { sameJson } from '../json/same-json.js';
import type { RecordExtra } from '../keyspace/records/key-record.js';
import type { VersionedMap } from '../keyspace/records/versioned-map.js';
import type { ComparedValues } from '../kv/compare-values.js';
import { PendingWrites } from '../keyspace/pending-writes.js';

/** A transaction after its conditions: the branch that runs, and whether it is `then`. */
interface Decided {
  readonly succeeded: boolean;
  readonly operations: readonly (Exclude<Operation, { op: 'txn' }> | ({ readonly op: 'txn' } & Decided))[];
}

/** What a transaction runs on. */
export interface TransactionGround {
  readonly keys: VersionedMap;
  /** That of the store before the transaction. */
  readonly revision: number;
  /** May take effect only after the transaction has returned. */
  readonly deletePrefix: (prefix: string) => void;
  /** Undefined unless the values were compared beforehand. */
  readonly compared: ComparedValues | undefined;
  readonly isHeld: (fence: Fence) => boolean;
  /** Why these keys cannot be written with this lifetime; null: they can. */
  readonly refusalOf: (lifetime: Lifetime, keys: readonly string[]) => Result<'leaseNotFound' | 'leaseFull'> | null;
  /** Why the quota has no room for the writes; null: it has. */
  readonly growthRefusal: (addedBytes: number, freedBytes: () => number) => Result<'quotaExceeded'> | null;
  /** What a key has besides its value if it is written with this lifetime. */
  readonly extraOf: (lifetime: Lifetime | undefined) => RecordExtra | null;
}

/** Runs a transaction. The keys change only if the result is `transaction`, and then by writes of one revision. */
export function runTransaction(
  ground: TransactionGround,
  transaction: Transaction,
): Result<'transaction' | 'transactionTooLarge' | 'leaseNotFound' | 'leaseFull' | 'quotaExceeded'> {
  const { keys, revision } = ground;
  const decided = decide(ground, transaction);
  for (const [lease, written] of leasedKeys(decided.operations)) {
    const refusal = ground.refusalOf({ lease }, written);
    if (refusal !== null) {
      return refusal;
    }
  }
  const writes = new PendingWrites(keys, revision + 1);
  const run = new Run(writes, ground);
  run.all(decided.operations);
  if (run.readBytes > transactionReadBytesMax) {
    return { kind: 'transactionTooLarge' };
  }
  const overQuota = ground.growthRefusal(writes.addedBytes(), () => writes.freedBytes());
  if (overQuota !== null) {
    return overQuota;
  }
  const results = run.results.take();
  const { succeeded } = decided;
  return {
    kind: 'transaction',
    revision: writes.commit(ground.deletePrefix) ? revision + 1 : revision,
    succeeded,
    results,
  };
}

/** The operations that a transaction would run now, with inner transactions resolved. */
export function takenOperations(ground: TransactionGround, transaction: Transaction): Operation[] {
  const flatten = ({ operations }: Decided): Operation[] =>
    operations.flatMap((operation) => (operation.op === 'txn' ? flatten(operation) : [operation]));
  return flatten(decide(ground, transaction));
}

/** The keys that are written with leases. */
function leasedKeys(
  operations: Decided['operations'],
  found = new Map<LeaseId, string[]>(),
): ReadonlyMap<LeaseId, readonly string[]> {
  for (const operation of operations) {
    if (operation.op === 'txn') {
      leasedKeys(operation.operations, found);
    } else if (operation.op === 'put' && operation.lifetime !== undefined && 'lease' in operation.lifetime) {
      const { lease } = operation.lifetime;
      found.set(lease, [...(found.get(lease) ?? []), operation.key]);
    }
  }
  return found;
}

function decide(ground: TransactionGround, transaction: Transaction): Decided {
  const succeeded = transaction.if.every((condition) => holds(ground, condition));
  const branch = succeeded ? transaction.then : transaction.else;
  return {
    succeeded,
    operations: branch.map((operation) =>
      operation.op === 'txn' ? { op: 'txn', ...decide(ground, operation) } : operation,
    ),
  };
}

function holds({ keys, isHeld, compared }: TransactionGround, condition: TransactionCondition): boolean {
  if (condition.field === 'fence') {
    return isHeld({ lock: condition.key, fence: condition.number }) === (condition.is === '=');
  }
  if (condition.field === 'lease') {
    return compares(keys.extraOf(condition.key)?.lease ?? 0, condition);
  }
  const stored = keys.get(condition.key);
  if (condition.field !== 'value') {
    return compares(stored?.[condition.field] ?? 0, condition);
  }
  if (stored === undefined) {
    return false;
  }
  return (compared?.get(condition) ?? sameJson(stored.value, condition.value)) === (condition.is === '=');
}

function compares(found: number, { is, number }: Pick<NumberCondition, 'is' | 'number'>): boolean {
  switch (is) {
    case '=':
      return found === number;
    case '!=':
      return found !== number;
    case '<':
      return found < number;
    case '>':
      return found > number;
  }
}

/** Runs operations on pending writes, and writes their results as a JSON array. */
class Run {
  readonly results = new ByteWriter();
  /** Bytes of the items that were read, as JSON. Nothing more is read once they are too many. */
  readBytes = 0;

  constructor(
    private readonly writes: PendingWrites,
    private readonly ground: TransactionGround,
  ) {}

  all(operations: Decided['operations']): void {
    this.add('[');
    for (const [place, operation] of operations.entries()) {
      if (this.readBytes > transactionReadBytesMax) {
        return;
      }
      this.add(place === 0 ? '{' : ',{');
      this.one(operation);
      this.add('}');
    }
    this.add(']');
  }

  private one(operation: Decided['operations'][number]): void {
    const { writes } = this;
    switch (operation.op) {
      case 'put':
        writes.put(operation.key, operation.value, this.ground.extraOf(operation.lifetime));
        this.add(`"revision":${this.ground.revision + 1}`);
        break;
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
          this.item({ key, ...stored }, false);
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
    const { items, next } = this.writes.list(operation);
    this.add('"items":[');
    for (const [place, item] of items.entries()) {
      this.add(place === 0 ? '' : ',');
      this.item(item, operation.keysOnly);
    }
    this.add(`],"next":${JSON.stringify(next)}`);
  }

  private item(item: RangeItem, keysOnly: boolean): void {
    for (const part of this.readBytes > transactionReadBytesMax ? [] : itemJson(item, keysOnly)) {
      this.readBytes += part.length;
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
