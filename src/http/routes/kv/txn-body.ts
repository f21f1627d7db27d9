import { Problem } from '../../index.js';
import { ofKey } from '../shared/key-body.js';
import { checkedPrefix, LIST_LIMIT_DEFAULT, LIST_LIMIT_MAX } from '../shared/read-options.js';
import {
  transactionConditionsMax,
  transactionDepthMax,
  transactionOperationsMax,
  valueDepthMax,
} from '../../../shared/rules/limits.js';
import { conflictOf } from '../../../state-machine/index.js';
import type { LeaseId, Operation, Transaction, TransactionCondition } from '../../../state-machine/index.js';
import {
  checkedAt,
  elementsOf,
  Fields,
  flagOf,
  isNull,
  oneOf,
  problemAt,
  rootOf,
  textOf,
  wholeNumber,
} from '../shared/fields.js';
import type { Part } from '../shared/fields.js';
import {
  incrementIn,
  incrementMembers,
  keyOf,
  leaseIdOf,
  lifetimeIn,
  lockNameOf,
  revisionOf,
  valueIn,
} from './operation-fields.js';

/** Members of a transaction. */
const branches = ['if', 'then', 'else'];

/** What a condition can ask for. It names one of them. */
const subjects = ['exists', 'value', 'modRevision', 'createRevision', 'version', 'lease'] as const;

/** Members of each kind of operation besides `op`. */
const operationMembers = {
  put: ['key', 'value', 'encoding', 'ttl', 'lease', 'keepTtl'],
  increment: incrementMembers,
  delete: ['key'],
  deletePrefix: ['prefix'],
  get: ['key'],
  list: ['prefix', 'after', 'limit', 'keysOnly'],
  txn: branches,
} as const satisfies Readonly<Record<Operation['op'], readonly string[]>>;

/** What is looked into. One element more than there may be is enough to refuse a transaction. */
const outline = {
  depthMax: valueDepthMax,
  lists: branches,
  listDepthMax: transactionDepthMax,
  elementsMax: transactionOperationsMax + transactionConditionsMax + 1,
};

const kindOf = oneOf(Object.keys(operationMembers) as Operation['op'][]);
const comparisonOf = oneOf(['=', '!=', '<', '>']);
const limitOf = wholeNumber({ min: 1, max: LIST_LIMIT_MAX });

/**
 * The transaction in a body. JSON values are views of it: exactly the texts that were given.
 *
 * @param valueBytesMax - Limit of each value in bytes.
 * @throws Problem INVALID_JSON, INVALID_PARAMETER, INVALID_KEY, VALUE_TOO_LARGE with the place of what is wrong;
 *   EMPTY_WRITE.
 */
export function transactionOf(body: Uint8Array, valueBytesMax: number): Transaction {
  const fields = Fields.of(rootOf(body, outline));
  fields.requireOnly(branches);
  const transaction = new TransactionReader(valueBytesMax).read(fields, 1);
  if (transaction.if.length + transaction.then.length + transaction.else.length === 0) {
    throw new Problem('EMPTY_WRITE', 'The transaction is empty. Send operations in `then`, or conditions in `if`.');
  }
  const conflict = conflictOf(transaction);
  if (conflict !== null) {
    const detail =
      'Two operations could write it. Write each key once; only `then` and `else` of one transaction may share keys.';
    throw ofKey(conflict, 'INVALID_PARAMETER', detail);
  }
  return transaction;
}

interface Equality {
  readonly fields: Fields;
  readonly key: string;
  readonly field: 'exists' | 'value' | 'lease';
  readonly is: TransactionCondition['is'];
}

/** Reads a transaction with all inner ones, and counts them together. */
class TransactionReader {
  private conditionCount = 0;
  private operationCount = 0;

  constructor(private readonly valueBytesMax: number) {}

  read(fields: Fields, depth: number): Transaction {
    if (depth > transactionDepthMax) {
      throw problemAt(fields.path, `Transactions can be nested at most ${transactionDepthMax} deep. Flatten them.`);
    }
    const operations = (part: Part): readonly Operation[] =>
      elementsOf(part).map((element) => this.operation(element, depth));
    return {
      if: fields.optional('if', (part) => elementsOf(part).map((element) => this.condition(element)), []),
      then: fields.optional('then', operations, []),
      else: fields.optional('else', operations, []),
    };
  }

  private condition(part: Part): TransactionCondition {
    this.conditionCount += 1;
    if (this.conditionCount > transactionConditionsMax) {
      throw problemAt(part.path, `A transaction can have at most ${transactionConditionsMax} conditions.`);
    }
    const fields = Fields.of(part);
    if (fields.has('lock')) {
      return lockConditionOf(fields);
    }
    fields.requireOnly(['key', ...subjects, 'is', ...(fields.has('value') ? ['encoding'] : [])]);
    const key = fields.required('key', keyOf);
    const [field, ...others] = subjects.filter((name) => fields.has(name));
    if (field === undefined || others.length > 0) {
      throw problemAt(part.path, `A condition must have exactly one of ${subjects.join(', ')}.`);
    }
    const is = fields.optional('is', comparisonOf, '=');
    return field === 'exists' || field === 'value' || field === 'lease'
      ? this.equality(part, { fields, key, field, is })
      : { key, field, is, number: fields.required(field, revisionOf) };
  }

  /** A condition on what has no size. */
  private equality(part: Part, { fields, key, field, is }: Equality): TransactionCondition {
    if (is === '<' || is === '>') {
      throw problemAt(`${part.path}.is`, 'Only revisions and versions support "<" and ">". Use "=" or "!=".');
    }
    if (field === 'value') {
      return { key, field, is, ...valueIn(fields, this.valueBytesMax) };
    }
    if (field === 'lease') {
      return { key, field, is, number: fields.required(field, leaseOf) };
    }
    // Only a key that exists has a revision.
    const exists = fields.required(field, flagOf) === (is === '=');
    return { key, field: 'modRevision', is: exists ? '!=' : '=', number: 0 };
  }

  private operation(part: Part, depth: number): Operation {
    this.operationCount += 1;
    if (this.operationCount > transactionOperationsMax) {
      const detail = `A transaction can have at most ${transactionOperationsMax} operations, including nested ones.`;
      throw problemAt(part.path, detail);
    }
    const fields = Fields.of(part);
    const op = fields.required('op', kindOf);
    fields.requireOnly(['op', ...operationMembers[op]]);
    switch (op) {
      case 'put': {
        const put = { op, key: fields.required('key', keyOf), ...valueIn(fields, this.valueBytesMax) };
        const lifetime = lifetimeIn(fields);
        return lifetime === undefined ? put : { ...put, lifetime };
      }
      case 'increment':
        return { op, ...incrementIn(fields) };
      case 'delete':
      case 'get':
        return { op, key: fields.required('key', keyOf) };
      case 'deletePrefix':
        return { op, prefix: fields.required('prefix', deletedPrefixOf) };
      case 'list':
        return {
          op,
          prefix: fields.required('prefix', prefixOf),
          after: fields.optional('after', prefixOf, null),
          limit: fields.optional('limit', limitOf, LIST_LIMIT_DEFAULT),
          keysOnly: fields.optional('keysOnly', flagOf, false),
        };
      case 'txn':
        return { op, ...this.read(fields, depth + 1) };
    }
  }
}

/** The lock is held with this fence. */
function lockConditionOf(fields: Fields): TransactionCondition {
  fields.requireOnly(['lock', 'fence']);
  const key = fields.required('lock', lockNameOf);
  return { key, field: 'fence', is: '=', number: fields.required('fence', revisionOf) };
}

/** Null: a key without a lease. */
function leaseOf(part: Part): LeaseId {
  return isNull(part) ? 0 : leaseIdOf(part);
}

function prefixOf(part: Part): string {
  const prefix = textOf(part);
  return checkedAt(part.path, () => checkedPrefix(prefix));
}

function deletedPrefixOf(part: Part): string {
  const prefix = prefixOf(part);
  if (prefix === '') {
    throw problemAt(part.path, 'A non-empty prefix is required.');
  }
  return prefix;
}
