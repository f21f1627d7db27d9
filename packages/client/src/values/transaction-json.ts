import { requireDeletable } from '../check-options.js';
import type { JsonFormat } from '../json-format.js';
import type { Operation, Transaction, TransactionCondition } from '../transactions.js';
import { isBytes } from './bytes.js';
import { jsonOf } from './checked-json.js';
import { withBase64 } from './wire-form.js';

type Part = Operation | TransactionCondition;

const branchNames = ['if', 'then', 'else'] as const;

/**
 * The body of `POST /txn`.
 *
 * @throws TypeError for what {@link jsonOf} or {@link requireDeletable} refuses. Other mistakes are left to the node.
 */
export function transactionJson(transaction: Transaction, format: JsonFormat): string | undefined {
  return format.stringify(encodeTransaction(transaction, format, ''));
}

/** @param place - The path of a nested transaction, with a dot at its end. */
function encodeTransaction(transaction: Transaction, format: JsonFormat, place: string): object {
  const encoded: Record<string, unknown> = { ...transaction };
  for (const name of branchNames) {
    const parts = transaction[name];
    if (Array.isArray(parts)) {
      encoded[name] = parts.map((part: Part, index) => encodePart(part, format, `${place}${name}[${index}].`));
    }
  }
  return encoded;
}

function encodePart(part: Part, format: JsonFormat, place: string): object {
  if ('op' in part && part.op === 'deletePrefix') {
    const { literal, ...operation } = part;
    if (typeof part.prefix === 'string') {
      requireDeletable(part.prefix, { literal });
    }
    return operation;
  }
  if (!('value' in part)) {
    return 'op' in part && part.op === 'txn' ? encodeTransaction(part, format, place) : part;
  }
  if (isBytes(part.value)) {
    return withBase64(part);
  }
  jsonOf(part.value, format, `${place}value`);
  return part;
}
