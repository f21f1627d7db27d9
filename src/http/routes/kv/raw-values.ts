import type { Socket } from 'node:net';
import { isUtf8 } from 'node:buffer';
import { decodeText, encodeText } from '../../../shared/lib/bytes.js';
import type { Value } from '../../../state-machine/index.js';
import { copyIfCapacity, joinIfCapacity } from '../../index.js';
import type { HttpResponse, ApiRequest, HeaderList } from '../../index.js';
import { contentHeaders, noSniff, textHeaders } from '../shared/content-headers.js';
import type { RawBody } from '../shared/idempotency.js';
import { fitsLimit, requireSize } from '../shared/key-body.js';

/* With `raw`, a body is the value itself, in both directions. What a PUT stores, a GET returns byte for byte (ADR 30). */

export const BINARY_TYPE = 'application/octet-stream';

const quote = 0x22;
const backslash = 0x5c;

/** Even a browser that took a value for a page would run no script of it, and give it no origin. */
const sandbox: HeaderList = ['content-security-policy', "default-src 'none'; sandbox"];

const rawHeaders = {
  json: [...contentHeaders, ...sandbox],
  text: [...textHeaders, ...sandbox],
  bytes: ['content-type', BINARY_TYPE, ...noSniff, ...sandbox],
} as const;

/** For each byte, its length in a JSON string. */
const escapedLengths = Uint8Array.from({ length: 256 }, (_, byte) =>
  byte < 0x80 ? JSON.stringify(String.fromCharCode(byte)).length - 2 : 1,
);

export function rawBodyOf(request: ApiRequest): RawBody {
  return { bytes: request.exactBody, isBinary: request.mediaType === BINARY_TYPE };
}

/** A JSON string if that can hold the body, since every client reads one; otherwise bytes. @throws Problem VALUE_TOO_LARGE. */
export function rawValueOf({ bytes, isBinary }: RawBody, valueBytesMax: number): Value {
  requireSize(bytes, valueBytesMax);
  if (isBinary || !isUtf8(bytes) || !fitsLimit(stringLength(bytes), valueBytesMax)) {
    return { value: bytes, isBytes: true };
  }
  return { value: encodeText(JSON.stringify(decodeText(bytes))) };
}

/** Bytes as they are, a string without its quotes and escapes, and other JSON as its text. */
export function rawContent({ value, isBytes }: Value, socket: Socket): Pick<HttpResponse, 'headers' | 'body'> {
  if (isBytes === true) {
    return { headers: rawHeaders.bytes, body: copyIfCapacity(socket, value) };
  }
  if (value[0] !== quote) {
    return { headers: rawHeaders.json, body: joinIfCapacity(socket, [value]) };
  }
  const text = value.includes(backslash) ? (JSON.parse(decodeText(value)) as string) : value.subarray(1, -1);
  return { headers: rawHeaders.text, body: joinIfCapacity(socket, [text]) };
}

/** The bytes of a UTF-8 text as a JSON string, which can be six times as many. */
function stringLength(text: Uint8Array): number {
  let length = 2;
  for (const byte of text) {
    length += escapedLengths[byte] ?? 1;
  }
  return length;
}
