import { isStandard } from '../json-format.js';
import type { JsonFormat } from '../json-format.js';
import { fromBase64, isBytes, toBase64 } from './bytes.js';

type Members = Record<string, unknown>;

/** In JSON, bytes are a base64 string with a marker beside it: the member that holds a stored value, and the name of its marker. */
const markers = new Map([
  ['value', 'encoding'],
  ['previous', 'previousEncoding'],
]);

/** An item, change, put or condition as JSON carries it. One without bytes is returned as it is. */
export function withBase64(holder: object): object {
  let encoded = holder;
  for (const [name, marker] of markers) {
    const value = (holder as Members)[name];
    if (isBytes(value)) {
      encoded = { ...encoded, [name]: toBase64(value), [marker]: 'base64' };
    }
  }
  return encoded;
}

/** Parses a response, and turns each bytes value in it into a `Uint8Array` without a marker. */
export function parseWithBytes(text: string, format: JsonFormat): unknown {
  const parsed = format.parse(text);
  if (text.includes('base64"')) {
    // Another format may have turned the base64 into anything.
    restoreBytes(parsed, isStandard(format) ? parsed : JSON.parse(text));
  }
  return parsed;
}

/** Never looks into a stored value, so a user's JSON cannot pass for bytes. @param wire - The same response as plain JSON. */
function restoreBytes(parsed: unknown, wire: unknown): void {
  if (!isObject(parsed) || !isObject(wire)) {
    return;
  }
  for (const name of Object.keys(wire)) {
    const marker = markers.get(name);
    if (marker === undefined) {
      restoreBytes(parsed[name], wire[name]);
    } else if (wire[marker] === 'base64') {
      parsed[name] = fromBase64(wire[name] as string);
      Reflect.deleteProperty(parsed, marker);
    }
  }
}

function isObject(value: unknown): value is Members {
  return typeof value === 'object' && value !== null;
}
