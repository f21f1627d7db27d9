import { batchOperationsMax } from '../../../shared/protocol/batches.js';
import type { KeyRead } from '../../../services/kv/key.service.js';
import { valueDepthMax } from '../../../shared/rules/limits.js';
import type { BatchWrite, Condition, Fence } from '../../../state-machine/index.js';
import { Problem } from '../../index.js';
import type { QueryParameters } from '../../index.js';
import { elementsOf, Fields, oneOf, problemAt, rootOf, textOrEmpty, wholeNumber } from '../shared/fields.js';
import type { Part } from '../shared/fields.js';
import {
  incrementIn,
  incrementMembers,
  keyOf,
  lifetimeIn,
  lockNameOf,
  revisionOf,
  valueIn,
} from './operation-fields.js';

const operationMembers = {
  get: ['op', 'key', 'revision', 'maxBytes'],
  put: ['op', 'key', 'value', 'encoding', 'ttl', 'lease', 'keepTtl', 'ifRevision', 'lock', 'fence'],
  increment: ['op', ...incrementMembers, 'lock', 'fence'],
  delete: ['op', 'key', 'ifRevision', 'lock', 'fence'],
} as const;

const kindOf = oneOf(['get', 'put', 'increment', 'delete']);
const sizeOf = wholeNumber({ min: 0, max: Number.MAX_SAFE_INTEGER });

/** No JSON string can contain this, because its quotation marks are escaped. */
const writeMember = /"op"\s*:\s*"(?:put|increment|delete)"/g;

/** One element more than there may be is enough to refuse a batch. */
const outline = {
  depthMax: valueDepthMax,
  lists: ['operations'],
  listDepthMax: 1,
  elementsMax: batchOperationsMax + 1,
};

/** The operations of a request by their kind. */
export interface Batch {
  readonly count: number;
  readonly reads: (KeyRead & { readonly position: number; readonly maxBytes: number })[];
  readonly writes: BatchWrite[];
  /** Not to be applied now. An earlier attempt may have applied them. */
  readonly skippedWrites: BatchWrite[];
  readonly invalid: { readonly position: number; readonly problem: Problem }[];
}

type Operations = Pick<Batch, 'reads' | 'writes' | 'invalid'>;

/** Values are views of the body. @throws Problem INVALID_JSON, INVALID_PARAMETER unless the fault is within one operation. */
export function batchOf(
  request: { readonly body: Uint8Array; readonly query: QueryParameters },
  valueBytesMax: number,
): Batch {
  const fields = Fields.of(rootOf(request.body, outline));
  fields.requireOnly(['operations']);
  const parts = fields.required('operations', elementsOf);
  if (parts.length > batchOperationsMax) {
    throw problemAt('operations', `A batch can have at most ${batchOperationsMax} operations. Split it.`);
  }
  const skipped = skippedPositions(request.query.text('skip'), parts.length);
  const [wanted, unwanted] = [noOperations(), noOperations()];
  for (const [position, part] of parts.entries()) {
    const batch = skipped.has(position) ? unwanted : wanted;
    try {
      addOperation(batch, Fields.of(part), { position, valueBytesMax });
    } catch (error) {
      if (!(error instanceof Problem)) {
        throw error;
      }
      batch.invalid.push({ position, problem: error });
    }
  }
  return { ...wanted, count: parts.length, skippedWrites: unwanted.writes };
}

/** Counts the writes of a batch without parsing it. It misses those whose `op` is spelled with escapes. */
export function countWrites(body: Uint8Array): number {
  return Buffer.from(body.buffer, body.byteOffset, body.length).toString('latin1').match(writeMember)?.length ?? 0;
}

function noOperations(): Operations {
  return { reads: [], writes: [], invalid: [] };
}

function skippedPositions(text: string | null, count: number): ReadonlySet<number> {
  const positions = text?.split(',').map((digits) => (/^\d{1,3}$/.test(digits) ? Number(digits) : count)) ?? [];
  if (positions.some((position) => position >= count)) {
    throw new Problem('INVALID_PARAMETER', 'skip lists positions in operations, counted from 0, such as skip=0,5.');
  }
  return new Set(positions);
}

function addOperation(
  batch: Operations,
  fields: Fields,
  { position, valueBytesMax }: Record<'position' | 'valueBytesMax', number>,
): void {
  const op = fields.required('op', kindOf);
  fields.requireOnly(operationMembers[op]);
  if (op === 'increment') {
    batch.writes.push({ position, command: { kind: op, ...incrementIn(fields) }, fence: fenceIn(fields) });
    return;
  }
  const key = fields.required('key', keyOf);
  if (op === 'get') {
    const revision = fields.optional('revision', revisionOf, null);
    batch.reads.push({ position, key, revision, maxBytes: fields.optional('maxBytes', sizeOf, Infinity) });
    return;
  }
  const condition = fields.optional('ifRevision', conditionOf, null);
  const fence = fenceIn(fields);
  if (op === 'delete') {
    batch.writes.push({ position, command: { kind: op, key, condition }, fence });
    return;
  }
  const { value, isBytes } = valueIn(fields, valueBytesMax);
  const lifetime = lifetimeIn(fields);
  batch.writes.push({
    position,
    command: { kind: op, entries: [{ key, value }], condition, lifetime, isBytes },
    fence,
  });
}

function conditionOf(part: Part): Condition {
  const modRevision = textOrEmpty(part) === '*' ? null : revisionOf(part);
  return modRevision === 0 ? { kind: 'ifNoneMatch' } : { kind: 'ifMatch', modRevision };
}

function fenceIn(fields: Fields): Fence | undefined {
  return fields.has('lock') || fields.has('fence')
    ? { lock: fields.required('lock', lockNameOf), fence: fields.required('fence', revisionOf) }
    : undefined;
}
