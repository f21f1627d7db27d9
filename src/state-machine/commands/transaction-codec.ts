import type { ByteReader, ByteWriter } from '../../shared/lib/bytes.js';
import { MalformedBytesError, NewerFormatError } from '../../shared/lib/bytes.js';
import { readIncrement, writeIncrement } from './increment-codec.js';
import { readLifetime, readOptionalLifetime, writeLifetime, writeOptionalLifetime } from './lease-codec.js';
import { conflictOf } from './transaction-conflicts.js';
import { transactionConditionsMax, transactionDepthMax, transactionOperationsMax } from '../../shared/rules/limits.js';
import type { Operation, Transaction, TransactionCondition } from './transactions.js';
import { readBytesValue, readKey, readPrefix, readValue } from './value-codec.js';

const fields = ['value', 'createRevision', 'modRevision', 'version', 'lease', 'fence', 'bytes'] as const;
const comparisons = ['=', '!=', '<', '>'] as const;
const operationBytes = {
  put: 1,
  delete: 2,
  deletePrefix: 3,
  get: 4,
  list: 5,
  txn: 6,
  putFor: 7,
  putBytes: 8,
  increment: 9,
} as const;

/**
 * Encodes a transaction: its conditions, the operations of `then` and those of `else`, each list after its length u32.
 *
 * - A condition is its field u8 and its comparison u8, both counted from 0 in the lists above, key text, then value text
 *   or number u53. The field `bytes` stands for a bytes value.
 * - An operation is its kind u8, then key and value text (put), a lifetime before these (putFor), u8 0, or 1 and a lifetime,
 *   before these (putBytes), key text (delete, get), prefix text (deletePrefix), a
 *   transaction (txn), the bytes of increment-codec.ts (increment), or prefix text, u8 0 or 1 and key text, limit u32 and keysOnly u8 (list).
 */
export function writeTransaction(writer: ByteWriter, transaction: Transaction): void {
  writer.u32(transaction.if.length);
  for (const condition of transaction.if) {
    const field = condition.field === 'value' && condition.isBytes === true ? 'bytes' : condition.field;
    writer.u8(fields.indexOf(field)).u8(comparisons.indexOf(condition.is)).text(condition.key);
    if (condition.field === 'value') {
      writer.block(condition.value);
    } else {
      writer.u53(condition.number);
    }
  }
  for (const operations of [transaction.then, transaction.else]) {
    writer.u32(operations.length);
    for (const operation of operations) {
      writeOperation(writer, operation);
    }
  }
}

/**
 * Reads what {@link writeTransaction} wrote. Values are views of the input.
 *
 * @throws MalformedBytesError if it breaks a rule of {@link Transaction}; NewerFormatError.
 */
export function readTransaction(reader: ByteReader): Transaction {
  const transaction = new TransactionReader(reader).read(1);
  if (conflictOf(transaction) !== null) {
    throw new MalformedBytesError('two operations of a transaction write one key');
  }
  return transaction;
}

function writeOperation(writer: ByteWriter, operation: Operation): void {
  writeKind(writer, operation);
  switch (operation.op) {
    case 'put':
      writer.text(operation.key).block(operation.value);
      break;
    case 'increment':
      writeIncrement(writer, operation);
      break;
    case 'delete':
    case 'get':
      writer.text(operation.key);
      break;
    case 'deletePrefix':
      writer.text(operation.prefix);
      break;
    case 'list':
      writer.text(operation.prefix).u8(operation.after === null ? 0 : 1);
      if (operation.after !== null) {
        writer.text(operation.after);
      }
      writer.u32(operation.limit).u8(operation.keysOnly ? 1 : 0);
      break;
    case 'txn':
      writeTransaction(writer, operation);
  }
}

/** That of a put includes its lifetime. */
function writeKind(writer: ByteWriter, operation: Operation): void {
  if (operation.op === 'put' && operation.isBytes === true) {
    writeOptionalLifetime(writer.u8(operationBytes.putBytes), operation.lifetime);
  } else if (operation.op === 'put' && operation.lifetime !== undefined) {
    writeLifetime(writer.u8(operationBytes.putFor), operation.lifetime);
  } else {
    writer.u8(operationBytes[operation.op]);
  }
}

/** Reads a transaction with all inner ones, and counts them together. */
class TransactionReader {
  private conditionCount = 0;
  private operationCount = 0;

  constructor(private readonly reader: ByteReader) {}

  read(depth: number): Transaction {
    requireThat(depth <= transactionDepthMax, 'a transaction is nested too deep');
    const conditions = this.list(() => this.condition());
    const operations = (): readonly Operation[] => this.list(() => this.operation(depth));
    return { if: conditions, then: operations(), else: operations() };
  }

  private list<Item>(readItem: () => Item): readonly Item[] {
    const count = this.reader.u32();
    requireThat(count <= this.reader.remaining, 'a transaction has more items than bytes');
    return Array.from({ length: count }, readItem);
  }

  private condition(): TransactionCondition {
    this.conditionCount += 1;
    requireThat(this.conditionCount <= transactionConditionsMax, 'a transaction has too many conditions');
    const field = knownOf(fields, this.reader.u8());
    const is = knownOf(comparisons, this.reader.u8());
    const key = readKey(this.reader);
    if (field === 'createRevision' || field === 'modRevision' || field === 'version') {
      return { key, field, is, number: this.reader.u53() };
    }
    requireThat(is === '=' || is === '!=', 'a transaction compares the size of what has none');
    if (field === 'bytes') {
      return { key, field: 'value', is, value: readBytesValue(this.reader), isBytes: true };
    }
    if (field !== 'value') {
      return { key, field, is, number: this.reader.u53() };
    }
    return { key, field, is, value: readValue(this.reader) };
  }

  private operation(depth: number): Operation {
    this.operationCount += 1;
    requireThat(this.operationCount <= transactionOperationsMax, 'a transaction has too many operations');
    const { reader } = this;
    const kind = reader.u8();
    switch (kind) {
      case operationBytes.put:
        return { op: 'put', key: readKey(reader), value: readValue(reader) };
      case operationBytes.putFor: {
        const lifetime = readLifetime(reader);
        return { op: 'put', lifetime, key: readKey(reader), value: readValue(reader) };
      }
      case operationBytes.putBytes: {
        const lifetime = readOptionalLifetime(reader);
        const put = { op: 'put', key: readKey(reader), value: readBytesValue(reader), isBytes: true } as const;
        return lifetime === undefined ? put : { ...put, lifetime };
      }
      case operationBytes.increment:
        return { op: 'increment', ...readIncrement(reader) };
      case operationBytes.delete:
        return { op: 'delete', key: readKey(reader) };
      case operationBytes.deletePrefix:
        return { op: 'deletePrefix', prefix: readPrefix(reader) };
      case operationBytes.get:
        return { op: 'get', key: readKey(reader) };
      case operationBytes.list:
        return {
          op: 'list',
          prefix: readPrefix(reader),
          after: reader.flag() ? readPrefix(reader) : null,
          limit: reader.u32(),
          keysOnly: reader.flag(),
        };
      case operationBytes.txn:
        return { op: 'txn', ...this.read(depth + 1) };
      default:
        throw new NewerFormatError(`an operation of a transaction has an unknown type: ${kind}`);
    }
  }
}

/** What a byte stands for in a list. Later versions only append to these lists. */
function knownOf<Item>(list: readonly Item[], byte: number): Item {
  const item = list[byte];
  if (item === undefined) {
    throw new NewerFormatError(`a condition of a transaction has an unknown type: ${byte}`);
  }
  return item;
}

function requireThat(condition: boolean, problem: string): asserts condition {
  if (!condition) {
    throw new MalformedBytesError(problem);
  }
}
