import { setImmediate as nextTurn } from 'node:timers/promises';
import type { SchemaViolation } from '../../shared/protocol/schemas.js';
import { incrementedKeys, writtenValues } from '../../state-machine/index.js';
import type { Command, Idempotency, Schema, SchemaTable, WrittenValue } from '../../state-machine/index.js';
import { Deadline } from '../context/request-context.js';
import type { RequestContext } from '../context/request-context.js';
import { Problem } from '../context/problem.js';
import { groupLimits } from './schema-queue.js';
import { validationBusy } from './validator.js';
import type { Validator } from './validator.js';

/** By the position of their write in a batch. Any other command has at most one, at position 0. */
export type Violations = ReadonlyMap<number, SchemaViolation>;

/** The values for one turn of the event loop, by their schemas. */
type Part = Map<Schema, WrittenValue[]>;

/** Until when a write may wait for the validator. */
export function checkDeadline({ deadline }: RequestContext, idempotency: Idempotency | null): Deadline {
  return idempotency === null ? deadline : new Deadline(deadline.queueMs);
}

/** Whether a command needs {@link violationsOf}. A wide put always does: its check spares every node a search of its keys. */
export function needsCheck(table: SchemaTable, command: Command): boolean {
  const isWide = command.kind === 'put' && command.entries.length > groupLimits.count;
  return isWide ? table.all.length > 0 : table.appliesTo(command);
}

/** Validates the values of a command. @throws Problem OVERLOADED if the deadline passes. */
export async function violationsOf(
  command: Command,
  {
    validator,
    table,
    deadline,
  }: { readonly validator: Validator; readonly table: SchemaTable; readonly deadline: Deadline },
): Promise<Violations> {
  const violations = incrementViolations(command, table);
  const check = async ([schema, values]: [Schema, WrittenValue[]]): Promise<void> => {
    const found = await validator.check(schema, values, deadline);
    for (const [index, { position }] of values.entries()) {
      const violation = violations.get(position) ?? found[index];
      if (violation === undefined) {
        throw validationBusy;
      }
      if (violation !== null) {
        violations.set(position, violation);
      }
    }
  };
  for (const part of partsOf(command, table)) {
    await (part.size === 0 ? nextTurn() : Promise.all([...part].map(check)));
    if (violations.size > 0 && command.kind !== 'batch') {
      break;
    }
  }
  return violations;
}

/** @param violation - Undefined for the remembered result of a batch, if the retry skips the write or the schema has changed. */
export function violationProblem(violation: SchemaViolation | undefined): Problem {
  if (violation === undefined) {
    return new Problem(
      'SCHEMA_VIOLATION',
      'The value broke a schema at an earlier attempt. Nothing was changed; a new write checks it again.',
    );
  }
  const { key, path, rule, message, scope } = violation;
  const subject = `The value of ${JSON.stringify(key)}${path === '' ? '' : ` at ${path}`}`;
  const schema = 'key' in scope ? 'its schema' : `the schema for ${JSON.stringify(scope.prefix)}`;
  const detail = `${subject} ${message} (rule "${rule}" of ${schema}). Nothing was changed.`;
  return new Problem('SCHEMA_VIOLATION', detail, { members: { violation } });
}

/** No node knows a sum in time to validate it, so an increment breaks every schema. */
function incrementViolations(command: Command, table: SchemaTable): Map<number, SchemaViolation> {
  const violations = new Map<number, SchemaViolation>();
  for (const { key, position } of incrementedKeys(command)) {
    const scope = table.covering(key)[0]?.scope;
    if (scope !== undefined && !violations.has(position)) {
      const message = 'cannot be incremented under a schema, so read it and write the sum with a condition';
      violations.set(position, { key, path: '', rule: 'increment', message, scope });
    }
  }
  return violations;
}

function* partsOf(command: Command, table: SchemaTable): Generator<Part, void> {
  let part: Part = new Map();
  let [count, bytes] = [0, 0];
  for (const written of writtenValues(command)) {
    // A key without a schema counts too, because looking it up takes time.
    for (const schema of [undefined, ...table.covering(written.key)]) {
      if (count >= 2 * groupLimits.count || bytes >= groupLimits.bytes) {
        yield part;
        [part, count, bytes] = [new Map<Schema, WrittenValue[]>(), 0, 0];
      }
      count += 1;
      if (schema !== undefined) {
        const values = part.get(schema) ?? [];
        values.push(written);
        part.set(schema, values);
        bytes += written.value.length;
      }
    }
  }
  yield part;
}
