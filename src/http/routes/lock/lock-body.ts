import { encodeText } from '../../../shared/lib/bytes.js';
import type { LockRequest } from '../../../services/lock/lock-request.js';
import { valueDepthMax } from '../../../shared/rules/limits.js';
import { Fields, problemAt, rootOf, textOf, textOrEmpty, valueOf } from '../shared/fields.js';
import { requireSize } from '../shared/key-body.js';
import { parseLease, parseTtl } from '../shared/lifetime.js';

/** Longest value of a lock, in bytes: it stands in the state twice while its request waits. */
const VALUE_BYTES_MAX = 4096;

const outline = { depthMax: valueDepthMax, lists: [], listDepthMax: 0, elementsMax: 0 };
const noValue = encodeText('null');

/** @throws Problem INVALID_JSON, INVALID_PARAMETER, VALUE_TOO_LARGE. */
export function lockBodyOf(body: Uint8Array): Pick<LockRequest, 'lease' | 'ttlMs' | 'value'> {
  const fields = Fields.of(rootOf(body, outline));
  fields.requireOnly(['ttl', 'lease', 'value']);
  if (fields.has('ttl') === fields.has('lease')) {
    throw problemAt('', 'Specify a ttl, such as {"ttl": "30s"}, or an existing lease.');
  }
  const value = fields.optional('value', valueOf, noValue);
  requireSize(value, VALUE_BYTES_MAX);
  return {
    lease: fields.optional('lease', (part) => parseLease(textOf(part)), null),
    ttlMs: fields.optional('ttl', (part) => parseTtl(textOrEmpty(part)), 0),
    // A view would keep the body for as long as the request waits.
    value: value.slice(),
  };
}
