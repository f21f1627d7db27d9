import { LIST_LIMIT_MAX } from '../../../src/http/routes/shared/read-options.js';
import {
  transactionConditionsMax,
  transactionDepthMax,
  transactionOperationsMax,
} from '../../../src/shared/rules/limits.js';
import { keyBytesMax } from '../../../src/shared/rules/keys.js';
import type { Inputs } from './inputs.js';

const kinds = ['put', 'increment', 'delete', 'deletePrefix', 'get', 'list'] as const;

/** A body of `POST /txn`. */
export function transactionBody(inputs: Inputs): string {
  return new TransactionWriter(inputs).body();
}

/**
 * Repeats a few parts that are drawn once. If each of 128 operations were drawn anew, one of them would nearly always be
 * invalid, and no kind would occur often.
 */
class TransactionWriter {
  private readonly operationCount: number;
  private readonly depthMax: number;
  /** Probability that an operation is an inner transaction, and the most operations in one. */
  private readonly nesting: number;
  private readonly innerCountMax: number;
  private readonly operations: readonly (() => string)[];
  private readonly conditions: readonly string[];
  private conditionsLeft: number;
  private writeCount = 0;

  constructor(private readonly inputs: Inputs) {
    this.operationCount = inputs.size(transactionOperationsMax);
    this.conditionsLeft = inputs.oneOf([0, 2, inputs.size(transactionConditionsMax)]);
    this.depthMax = inputs.size(transactionDepthMax);
    this.nesting = inputs.oneOf([0, 0.5, 0.9, 1]);
    this.innerCountMax = inputs.oneOf([1, 2, transactionOperationsMax]);
    const share = Math.floor(inputs.limits.bodyBytesMax / 2 / (this.operationCount + this.conditionsLeft));
    this.operations = Array.from({ length: inputs.oneOf([1, 2, 5]) }, () => this.operation(share));
    this.conditions = Array.from({ length: inputs.oneOf([1, 3]) }, () => this.condition(share));
  }

  body(): string {
    return `{${this.members(this.operationCount, 1)}}`;
  }

  private members(count: number, depth: number): string {
    const { inputs } = this;
    const inElse = inputs.oneOf([0, Math.ceil(count / 2), count]);
    const branches = `"then":[${this.branch(count - inElse, depth)}],"else":[${this.branch(inElse, depth)}]`;
    const length = Math.min(this.conditionsLeft, depth === 1 ? Infinity : inputs.oneOf([0, 1, 8]));
    this.conditionsLeft -= length;
    return `"if":[${Array.from({ length }, () => inputs.oneOf(this.conditions)).join()}],${branches}`;
  }

  private branch(count: number, depth: number): string {
    const operations: string[] = [];
    for (let left = count; left > 0; left -= 1) {
      if (left > 1 && depth < this.depthMax && this.inputs.random.chance(this.nesting)) {
        const innerCount = Math.min(left - 1, this.innerCountMax);
        operations.push(`{"op":"txn",${this.members(innerCount, depth + 1)}}`);
        left -= innerCount;
      } else {
        operations.push(this.inputs.oneOf(this.operations)());
      }
    }
    return operations.join();
  }

  private operation(valueBytesMax: number): () => string {
    const { inputs } = this;
    const op = inputs.oneOf(kinds);
    const stem = inputs.oneOf(['k/', '😀', 'k'.repeat(keyBytesMax - 3)]);
    const target = (): string => {
      this.writeCount += 1;
      return this.writeCount <= 2 ? inputs.key() : `${stem}${1000 - this.writeCount}`;
    };
    switch (op) {
      case 'put': {
        const [lifetime, withValue] = [
          { ...inputs.lifetime(), ...inputs.keepTtl() },
          inputs.withAnyValue(valueBytesMax),
        ];
        return () => withValue({ op, key: target(), ...lifetime });
      }
      case 'increment': {
        const members = inputs.increment();
        return () => JSON.stringify({ op, key: target(), ...members });
      }
      case 'delete':
        return () => JSON.stringify({ op, key: target() });
      case 'deletePrefix':
        return () => JSON.stringify({ op, prefix: target() });
      case 'get': {
        const key = inputs.key();
        return () => JSON.stringify({ op, key });
      }
      case 'list': {
        const page = { limit: inputs.size(LIST_LIMIT_MAX), ...inputs.maybe(0.3, { after: inputs.key() }) };
        const list = { op, prefix: inputs.prefix(), keysOnly: inputs.random.chance(0.5), ...page };
        return () => JSON.stringify(list);
      }
    }
  }

  private condition(valueBytesMax: number): string {
    const { inputs } = this;
    const subject = { key: inputs.key(), is: inputs.oneOf(['=', '!=']) };
    if (inputs.random.chance(0.4)) {
      return inputs.withAnyValue(valueBytesMax)(subject);
    }
    const field = inputs.oneOf(['modRevision', 'createRevision', 'version']);
    return JSON.stringify(
      inputs.oneOf<object>([
        { ...subject, exists: true },
        { ...subject, lease: inputs.oneOf([null, inputs.lease()]) },
        { ...subject, is: inputs.oneOf(['=', '!=', '<', '>']), [field]: inputs.revision() },
        inputs.recent(inputs.fences),
      ]),
    );
  }
}
