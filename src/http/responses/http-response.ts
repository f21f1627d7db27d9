import type { ServerResponse } from 'node:http';
import type { Readable } from 'node:stream';
import { decodeText } from '../../shared/lib/bytes.js';

/**
 * Names and values of headers, alternating, as `writeHead` takes them. A list is many times faster here than an object.
 * Names are in lower case.
 */
export type HeaderList = readonly string[];

/** A string, or its UTF-8 bytes. */
export type BodyText = string | Uint8Array;

/** Writes a body whose end is not known, for as long as the client reads it. */
export type BodyWriter = (response: ServerResponse) => void;

/** Stands for the body of a read while the response budget is full. The read runs again once there is capacity. */
export class Postponed {
  constructor(readonly bytes: number) {}
}

/** What a route returns. Errors are thrown as `Problem`. */
export class HttpResponse {
  /**
   * @param body - Null: none. Bytes must not change afterwards: they may be sent later. A stream is read while it is
   * sent.
   */
  constructor(
    readonly status: number,
    readonly headers: HeaderList,
    readonly body: BodyText | Readable | BodyWriter | Postponed | null,
  ) {}
}

/**
 * The response to a read that begins at the current revision. If the read runs again, it gets `Last-Event-ID` to begin
 * at the same one.
 */
export class ResumableResponse extends HttpResponse {
  constructor(
    { status, headers, body }: HttpResponse,
    readonly lastEventId: number,
  ) {
    super(status, headers, body);
  }
}

export function isBodyText(body: unknown): body is BodyText {
  return typeof body === 'string' || body instanceof Uint8Array;
}

export const JSON_CONTENT_TYPE = 'application/json; charset=utf-8';

const jsonHeaders: HeaderList = ['content-type', JSON_CONTENT_TYPE];

/** 200 with `value` as JSON. It ends with a newline, as all JSON responses do, for people at a terminal. */
export function jsonResponse(value: unknown): HttpResponse {
  return new HttpResponse(200, jsonHeaders, `${JSON.stringify(value)}\n`);
}

/**
 * A longer body, in characters or bytes, is joined as bytes. A string is sent in one write with the headers, which is
 * faster if it is short; a long one is copied several times.
 */
const STRING_LENGTH_MAX = 4096;

/** Joins `parts` to one body. Bytes are copied, and must not split a character of UTF-8. */
export function joinBody(parts: readonly BodyText[]): BodyText {
  return lengthOf(parts) <= STRING_LENGTH_MAX ? joinText(parts) : joinBytes(mergeStrings(parts));
}

/** In characters or bytes, whichever each part has. */
export function lengthOf(parts: readonly BodyText[]): number {
  let length = 0;
  for (const part of parts) {
    length += part.length;
  }
  return length;
}

function joinText(parts: readonly BodyText[]): string {
  let text = '';
  for (const part of parts) {
    text += typeof part === 'string' ? part : decodeText(part);
  }
  return text;
}

/** Joins neighboring strings, because `joinBytes` makes two native calls for each part. */
function mergeStrings(parts: readonly BodyText[]): BodyText[] {
  const merged: BodyText[] = [];
  let text = '';
  for (const part of parts) {
    if (typeof part === 'string') {
      text += part;
    } else {
      merged.push(text, part);
      text = '';
    }
  }
  merged.push(text);
  return merged;
}

/**
 * Avoids a buffer for each part: a page has up to 40,000 parts, which would outlive the young generation of the heap.
 */
function joinBytes(parts: readonly BodyText[]): Uint8Array {
  const bytes = Buffer.allocUnsafe(parts.reduce((sum, part) => sum + Buffer.byteLength(part), 0));
  let offset = 0;
  for (const part of parts) {
    if (typeof part === 'string') {
      offset += bytes.write(part, offset);
    } else {
      bytes.set(part, offset);
      offset += part.length;
    }
  }
  return bytes.subarray(0, offset);
}
