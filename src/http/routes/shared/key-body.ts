import { Problem } from '../../index.js';
import type { ProblemCode } from '../../index.js';
import { oneLine } from '../../../shared/lib/one-line.js';
import { arePlainWithin } from '../../../shared/lib/packed-entries.js';
import type { Entries } from '../../../shared/lib/packed-entries.js';
import { valueBytesMax as storableBytesMax, valueDepthMax } from '../../../shared/rules/limits.js';
import { keyBytesMax, validateKey } from '../../../shared/rules/keys.js';
import { scanMembers, scanValue } from '../../../shared/lib/json/json-scanner.js';
import type { JsonFault } from '../../../shared/lib/json/json-scanner.js';
import { describeFault } from './json-fault.js';

/** Characters of a key that a refusal shows. */
const SHOWN_KEY_MAX = 64;

/**
 * The keys and values of a JSON object. Each value is a view of its text in the body. A problem names the key that is wrong.
 *
 * @param valueBytesMax - Limit of each value in bytes.
 * @throws Problem INVALID_JSON, EMPTY_WRITE, INVALID_KEY, VALUE_TOO_LARGE.
 */
export function membersOf(body: Uint8Array, valueBytesMax: number): Entries {
  const scanned = scanMembers(body, { depthMax: valueDepthMax });
  switch (scanned.kind) {
    case 'members':
      requireStorable(scanned.members, valueBytesMax);
      return scanned.members;
    case 'emptyObject':
      throw new Problem('EMPTY_WRITE', 'The object is empty. Send at least one key with its value.');
    case 'notAnObject':
      throw new Problem(
        'INVALID_JSON',
        'Send an object of keys with their values; PUT /key/{path} takes a bare value.',
      );
    case 'duplicateKey':
      throw ofKey(scanned.key, 'INVALID_JSON', 'This key occurs twice. Send each key once.');
    default:
      throw scanned.key === undefined
        ? new Problem('INVALID_JSON', faultText(body, scanned))
        : ofKey(scanned.key, 'INVALID_JSON', faultText(body, scanned));
  }
}

function requireStorable(members: Entries, valueBytesMax: number): void {
  if (arePlainWithin(members, { keyBytes: keyBytesMax, valueBytes: Math.min(valueBytesMax, storableBytesMax) })) {
    return;
  }
  for (const { key, value } of members) {
    const check = validateKey(key);
    if (check.kind === 'invalid') {
      throw ofKey(key, 'INVALID_KEY', check.reason);
    }
    if (!fitsLimit(value.length, valueBytesMax)) {
      throw ofKey(key, 'VALUE_TOO_LARGE', tooLargeText(valueBytesMax));
    }
  }
}

/**
 * The JSON value in the body, as a view of its text.
 *
 * @param valueBytesMax - Its limit in bytes.
 * @throws Problem INVALID_JSON, VALUE_TOO_LARGE.
 */
export function valueOf(body: Uint8Array, valueBytesMax: number): Uint8Array {
  const scanned = scanValue(body, { depthMax: valueDepthMax });
  if (scanned.kind !== 'value') {
    throw new Problem('INVALID_JSON', `${faultText(body, scanned)} ${rawRemedy(body)}`);
  }
  requireSize(scanned.value, valueBytesMax);
  return scanned.value;
}

/** YAML and INI files can begin like JSON, but mostly such a body is JSON with a mistake, which `raw` would hide. */
function rawRemedy([first = 0]: Uint8Array): string {
  return '{["'.includes(String.fromCharCode(first))
    ? 'Only if it is not meant as JSON, ?raw=true stores it as a string.'
    : 'To store a text or a file as it is, add ?raw=true.';
}

/** @throws Problem VALUE_TOO_LARGE. */
export function requireSize(value: Uint8Array, valueBytesMax: number): void {
  if (!fitsLimit(value.length, valueBytesMax)) {
    throw new Problem('VALUE_TOO_LARGE', tooLargeText(valueBytesMax));
  }
}

/** A problem that names the key, since a body can have many. */
export function ofKey(key: string, code: ProblemCode, detail: string): Problem {
  const shown = oneLine(key, SHOWN_KEY_MAX);
  return new Problem(code, `Key '${shown}${key.length > SHOWN_KEY_MAX ? '...' : ''}': ${detail}`);
}

/** Whether a value of this many bytes can be stored. */
export function fitsLimit(length: number, valueBytesMax: number): boolean {
  return length <= Math.min(valueBytesMax, storableBytesMax);
}

function tooLargeText(valueBytesMax: number): string {
  return `A value must be at most ${Math.min(valueBytesMax, storableBytesMax)} bytes. Split it over several keys.`;
}

/** What is wrong with a body that {@link valueDepthMax} applies to. */
export function faultText(body: Uint8Array, { kind, offset }: JsonFault): string {
  return kind === 'tooDeep'
    ? `At byte ${offset} the value is nested deeper than ${valueDepthMax} levels. Flatten it.`
    : describeFault(body, offset);
}
