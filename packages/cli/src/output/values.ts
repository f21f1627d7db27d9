import { compactJson, isRawJson, unquoted } from '../../../client/src/exact-json.js';
import { toBase64 } from '../../../client/src/values/bytes.js';
import { withBase64 } from '../../../client/src/values/wire-form.js';
import { isObject } from '../input.js';

/** A stored value as people read it: a string as it is, bytes in base64, anything else in JSON. */
export function textOf(value: unknown): string {
  if (value instanceof Uint8Array) {
    return `base64:${toBase64(value)}`;
  }
  return unquoted(compactJson(value));
}

/** A result on one line, with bytes in the form of the HTTP API. */
export function jsonLine(result: unknown): string {
  return compactJson(inWireForm(result));
}

function inWireForm(result: unknown): unknown {
  if (Array.isArray(result)) {
    return result.map(inWireForm);
  }
  if (!isObject(result) || isRawJson(result)) {
    return result;
  }
  // Member by member, so that the encoding follows its value.
  const members = Object.entries(result).flatMap(([name, member]) =>
    Object.entries(member instanceof Uint8Array ? withBase64({ [name]: member }) : { [name]: inWireForm(member) }),
  );
  return Object.fromEntries(members);
}
