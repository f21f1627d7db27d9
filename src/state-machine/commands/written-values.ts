import type { Command } from './commands.js';
import { operationsOf } from './transactions.js';
import type { Transaction } from './transactions.js';
import type { Value } from './values.js';

export interface WrittenValue extends Value {
  readonly key: string;
  /** Of its write in a batch; otherwise 0. */
  readonly position: number;
}

type IncrementedKey = Pick<WrittenValue, 'key' | 'position'>;

/** Commands that no schema restricts. A new kind does not compile until it is listed here or its writes are reported. */
type UncheckedKind =
  | 'erase'
  | 'delete'
  | 'deletePrefix'
  | 'restore'
  | 'level'
  | 'history'
  | 'lease'
  | 'lock'
  | 'quota'
  | 'limit'
  | 'rights'
  | 'schema';

/** The same for operations. `operationsOf` lists the contents of a `txn` after it. */
type UncheckedOperation = 'delete' | 'deletePrefix' | 'get' | 'list' | 'txn';

/** The values that a put, a batch or either branch of a transaction would write. */
export function* writtenValues(command: Command, position = 0): Generator<WrittenValue, void> {
  switch (command.kind) {
    case 'put':
      for (const { key, value } of command.entries) {
        yield { key, value, isBytes: command.isBytes, position };
      }
      break;
    case 'batch':
      for (const write of command.writes) {
        yield* writtenValues(write.command, write.position);
      }
      break;
    case 'transaction':
      yield* writesOf(command, position).values;
      break;
    default:
      command.kind satisfies UncheckedKind | 'increment';
  }
}

/** The keys that an increment, a batch or either branch of a transaction would increment. Their values are not known in advance. */
export function incrementedKeys(command: Command, position = 0): IncrementedKey[] {
  switch (command.kind) {
    case 'increment':
      return [{ key: command.key, position }];
    case 'batch':
      return command.writes.flatMap((write) => incrementedKeys(write.command, write.position));
    case 'transaction':
      return writesOf(command, position).increments;
    default:
      command.kind satisfies UncheckedKind | 'put';
      return [];
  }
}

function writesOf(
  transaction: Transaction,
  position: number,
): { values: WrittenValue[]; increments: IncrementedKey[] } {
  const values: WrittenValue[] = [];
  const increments: IncrementedKey[] = [];
  for (const operation of operationsOf(transaction)) {
    if (operation.op === 'put') {
      values.push({ key: operation.key, value: operation.value, isBytes: operation.isBytes, position });
    } else if (operation.op === 'increment') {
      increments.push({ key: operation.key, position });
    } else {
      operation.op satisfies UncheckedOperation;
    }
  }
  return { values, increments };
}
