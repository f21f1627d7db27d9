import { assert } from '../../shared/lib/assert.js';
import type { BatchWrite, IncrementRefusal, Operation } from '../../state-machine/index.js';
import { Problem } from '../context/problem.js';

/** @param refused - The command or operation. A retry has the same one, so a remembered result need not name its key. */
export function incrementProblem(
  refusal: IncrementRefusal,
  refused: BatchWrite['command'] | Operation | undefined,
): Problem {
  assert(refused !== undefined && 'by' in refused, 'a result belongs to the same request');
  const { key, by, min, max } = refused;
  const name = JSON.stringify(key);
  if (refusal.kind === 'notAnInteger') {
    const detail = `The value of ${name} is not an integer of at most 53 bits, such as 5 but not "5" or 5.0. Nothing was changed. Overwrite or delete it; raftctl put stores a number only with --json.`;
    return new Problem('NOT_AN_INTEGER', detail);
  }
  const { value, remainingMs } = refusal;
  const bound = value + by > max ? `above ${max}` : `below ${min}`;
  const detail = `The counter ${name} is at ${value}, and adding ${by} would give a sum ${bound}. Nothing was changed.`;
  return new Problem('OUT_OF_RANGE', detail, { members: { value, remainingMs } });
}
