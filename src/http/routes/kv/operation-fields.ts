import { decodeText } from '../../../shared/lib/bytes.js';
import type { Increment, LeaseId, Lifetime, PutLifetime, Value } from '../../../state-machine/index.js';
import { checkedLockName } from '../shared/fence.js';
import {
  base64Of,
  checkedAt,
  flagOf,
  oneOf,
  problemAt,
  textOf,
  textOrEmpty,
  valueOf,
  wholeNumber,
} from '../shared/fields.js';
import type { Fields, Part } from '../shared/fields.js';
import { requireSize } from '../shared/key-body.js';
import { parseLease, parseTtl } from '../shared/lifetime.js';
import { checkedKey } from '../shared/read-options.js';
import { amountsOf } from './increment-amounts.js';

/* The fields that the operations of transactions and batches share. Each function throws a Problem that names the place. */

const encodingOf = oneOf(['base64']);

export const revisionOf = wholeNumber({ min: 0, max: Number.MAX_SAFE_INTEGER });

export function keyOf(part: Part): string {
  const key = textOf(part);
  return checkedAt(part.path, () => checkedKey(key));
}

export function lockNameOf(part: Part): string {
  return checkedAt(part.path, () => checkedLockName(textOf(part)));
}

export function leaseIdOf(part: Part): LeaseId {
  return checkedAt(part.path, () => parseLease(textOf(part)));
}

/** Reads `value` and `encoding`. A JSON value is a view of the body. */
export function valueIn(fields: Fields, valueBytesMax: number): Value {
  const isBytes = fields.optional('encoding', encodingOf, null) !== null;
  return fields.required('value', (part) => {
    const value = isBytes ? base64Of(part) : valueOf(part);
    checkedAt(part.path, () => {
      requireSize(value, valueBytesMax);
    });
    return isBytes ? { value, isBytes } : { value };
  });
}

/** Reads `keepTtl`, and `ttl` or `lease`; undefined if there is none of them. */
export function lifetimeIn(fields: Fields): PutLifetime | undefined {
  const lifetime = newLifetimeIn(fields);
  return fields.optional('keepTtl', flagOf, false) ? { ifCreated: lifetime } : lifetime;
}

export const incrementMembers = ['key', 'by', 'min', 'max', 'ttl', 'lease'] as const;

export function incrementIn(fields: Fields): Increment {
  const key = fields.required('key', keyOf);
  const textOfField = (name: string): string | null => fields.optional(name, (part) => decodeText(valueOf(part)), null);
  const increment = { key, ...checkedAt(fields.path, () => amountsOf(textOfField)) };
  const lifetime = newLifetimeIn(fields);
  return lifetime === undefined ? increment : { ...increment, lifetime };
}

function newLifetimeIn(fields: Fields): Lifetime | undefined {
  if (fields.has('ttl') && fields.has('lease')) {
    throw problemAt(fields.path, 'Specify either ttl or lease, not both.');
  }
  if (fields.has('ttl')) {
    return { ttlMs: fields.required('ttl', (part) => checkedAt(part.path, () => parseTtl(textOrEmpty(part)))) };
  }
  return fields.has('lease') ? { lease: fields.required('lease', leaseIdOf) } : undefined;
}
