import { batchOperationsMax } from '../../../src/shared/protocol/batches.js';
import type { Inputs } from './inputs.js';

/** A body of `POST /batch`. Its operations fail alone, so each is drawn anew. */
export function batchBody(inputs: Inputs): string {
  const length = inputs.size(inputs.oneOf([8, 8, batchOperationsMax]));
  const valueBytesMax = Math.floor(inputs.limits.bodyBytesMax / 2 / length);
  return `{"operations":[${Array.from({ length }, () => operation(inputs, valueBytesMax)).join()}]}`;
}

function operation(inputs: Inputs, valueBytesMax: number): string {
  const op = inputs.oneOf(['get', 'put', 'put', 'increment', 'delete']);
  const key = inputs.key();
  if (op === 'get') {
    return (
      inputs.rarely(['null', '[]', '{}']) ??
      JSON.stringify({ op, key, ...inputs.maybe(0.3, { revision: inputs.revision() }) })
    );
  }
  if (op === 'increment') {
    return JSON.stringify({ op, key, ...inputs.increment(), ...inputs.maybe(0.1, inputs.recent(inputs.fences)) });
  }
  const ifRevision = inputs.oneOf(['*', 0, inputs.revision()]);
  const write = { op, key, ...inputs.maybe(0.2, { ifRevision }), ...inputs.maybe(0.1, inputs.recent(inputs.fences)) };
  return op === 'put'
    ? inputs.withAnyValue(valueBytesMax)({ ...write, ...inputs.lifetime(), ...inputs.keepTtl() })
    : JSON.stringify(write);
}
