import type { Command, Condition, Operation, TransactionCondition } from '../../../src/state-machine/index.js';

/** The transaction with the same effect as a write of keys; other commands stay as they are. */
export function asTransaction(command: Command): Command {
  switch (command.kind) {
    case 'put':
      return transactionOf(
        [...command.entries].map((entry) => ({ op: 'put', ...entry })),
        [...command.entries].flatMap(({ key }) => conditionOf(key, command.condition)),
      );
    case 'delete':
      return transactionOf([{ op: 'delete', key: command.key }], conditionOf(command.key, command.condition));
    case 'deletePrefix':
      return transactionOf([{ op: 'deletePrefix', prefix: command.prefix }], []);
    default:
      return command;
  }
}

function transactionOf(then: Operation[], conditions: TransactionCondition[]): Command {
  return { kind: 'transaction', if: conditions, then, else: [] };
}

function conditionOf(key: string, condition: Condition | null): TransactionCondition[] {
  if (condition === null) {
    return [];
  }
  const field = 'modRevision';
  if (condition.kind === 'ifNoneMatch') {
    return [{ key, field, is: '=', number: 0 }];
  }
  const { modRevision } = condition;
  return modRevision === null ? [{ key, field, is: '>', number: 0 }] : [{ key, field, is: '=', number: modRevision }];
}
