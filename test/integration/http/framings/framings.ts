import { assert } from '../../../../src/shared/lib/assert.js';
import type { Wire, WireResponse } from './wire.js';

/** What a request means, however it travels. */
export interface Message {
  readonly method: string;
  readonly url: string;
  readonly headers: readonly string[];
  readonly body: Buffer;
}

/** One way to put a message on a connection. To test another, add it to {@link framings}. */
export type Framing = (wire: Wire, message: Message) => Promise<WireResponse>;

interface Encoded {
  readonly method: string;
  readonly head: Buffer;
  readonly body: Buffer;
}

type Encoding = (message: Message) => Encoded;
type Delivery = (wire: Wire, request: Encoded) => Promise<WireResponse>;

const expectation = 'Expect: 100-continue';
const probe = Buffer.from('GET /livez HTTP/1.1\r\nHost: localhost\r\n\r\n');

/** A long request is sent byte by byte only this far from each of its ends. */
const singleBytesMax = 300;

/** The framing with which all others must agree. */
export const plain: Framing = framing(withLength, atOnce);

export const expectingContinue: Framing = framing(withLength, afterContinue, expectation);

export const framings: Readonly<Record<string, Framing>> = {
  'a length, and the body later': framing(withLength, bodyLater),
  'a length, byte by byte': framing(withLength, byteByByte),
  'a length, after 100 Continue': expectingContinue,
  'a length, without waiting for 100 Continue': framing(withLength, beforeContinue, expectation),
  'a length, in a pipeline': framing(withLength, pipelined),
  'one chunk': framing(inOneChunk, atOnce),
  'many chunks with extensions and trailers': framing(inManyChunks, bodyLater),
  'chunks, byte by byte': framing(inOneChunk, byteByByte),
  'chunks, after 100 Continue': framing(inManyChunks, afterContinue, 'expect: 100-Continue'),
  'chunks, in a pipeline': framing(inManyChunks, pipelined),
  'HTTP/1.0': framing(inHttp10, atOnce),
  'HTTP/1.0 with Expect and keep-alive': framing(inHttp10, bodyLater, expectation, 'Connection: keep-alive'),
};

/** For each byte of the message, with a length and in chunks, the framing that sends it in two pieces which meet there. */
export function splitsOf(message: Message): Framing[] {
  return [withLength, inManyChunks].flatMap((encode) =>
    Array.from(bytesOf(encode(message)), (_byte, at) =>
      framing(encode, async (wire, request) => {
        await wire.send(bytesOf(request).subarray(0, at), bytesOf(request).subarray(at));
        return wire.takeResponse(request.method);
      }),
    ),
  );
}

/** Sends the body in one chunk, but names its codings with these header lines. */
export function withCodings(...lines: readonly string[]): Framing {
  return framing((message) => ({ ...inOneChunk(message), head: headOf(message, '1.1', lines) }), atOnce);
}

function framing(encode: Encoding, deliver: Delivery, ...headers: readonly string[]): Framing {
  return (wire, message) => deliver(wire, encode({ ...message, headers: [...message.headers, ...headers] }));
}

function withLength(message: Message): Encoded {
  return { ...message, head: headOf(message, '1.1', [`Content-Length: ${message.body.length}`]) };
}

/** It has neither a host nor, without a body, a length. */
function inHttp10(message: Message): Encoded {
  const { length } = message.body;
  return { ...message, head: headOf(message, '1.0', length === 0 ? [] : [`Content-Length: ${length}`]) };
}

function inOneChunk(message: Message): Encoded {
  const body = Buffer.concat([...chunksOf(message.body, Infinity, ''), Buffer.from('0\r\n\r\n')]);
  return { ...message, head: headOf(message, '1.1', ['Transfer-Encoding: chunked']), body };
}

/** The chunks of a short body have one byte, and so split its characters. A trailer must not count as a header. */
function inManyChunks(message: Message): Encoded {
  const chunks = chunksOf(message.body, Math.ceil(message.body.length / 100), ';a=1;b="x y"');
  const body = Buffer.concat([...chunks, Buffer.from('0\r\nIf-Match: "999"\r\n\r\n')]);
  return { ...message, head: headOf(message, '1.1', ['transfer-encoding: Chunked']), body };
}

function headOf({ method, url, headers }: Message, version: '1.0' | '1.1', more: readonly string[]): Buffer {
  const host = version === '1.1' ? ['Host: localhost'] : [];
  return Buffer.from([`${method} ${url} HTTP/${version}`, ...host, ...headers, ...more, '', ''].join('\r\n'));
}

function chunksOf(body: Buffer, chunkBytes: number, extensions: string): Buffer[] {
  const parts: Buffer[] = [];
  for (let at = 0; at < body.length; at += chunkBytes) {
    const chunk = body.subarray(at, at + chunkBytes);
    parts.push(Buffer.from(`${chunk.length.toString(16)}${extensions}\r\n`), chunk, Buffer.from('\r\n'));
  }
  return parts;
}

function bytesOf({ head, body }: Encoded): Buffer {
  return Buffer.concat([head, body]);
}

async function atOnce(wire: Wire, request: Encoded): Promise<WireResponse> {
  await wire.send(bytesOf(request));
  return wire.takeResponse(request.method);
}

async function bodyLater(wire: Wire, { method, head, body }: Encoded): Promise<WireResponse> {
  // The empty pieces give the server the turns in which it begins to wait for the body.
  await wire.send(head, Buffer.of(), Buffer.of(), body);
  return wire.takeResponse(method);
}

async function byteByByte(wire: Wire, request: Encoded): Promise<WireResponse> {
  const bytes = bytesOf(request);
  const starts = [...bytes.keys()].filter((at) => at < singleBytesMax || at >= bytes.length - singleBytesMax);
  await wire.send(...starts.map((at, index) => bytes.subarray(at, starts[index + 1])));
  return wire.takeResponse(request.method);
}

async function afterContinue(wire: Wire, { method, head, body }: Encoded): Promise<WireResponse> {
  await wire.send(head);
  if (await wire.takeContinue()) {
    await wire.send(body);
  }
  return wire.takeResponse(method);
}

async function beforeContinue(wire: Wire, request: Encoded): Promise<WireResponse> {
  await wire.send(bytesOf(request));
  await wire.takeContinue();
  return wire.takeResponse(request.method);
}

async function pipelined(wire: Wire, request: Encoded): Promise<WireResponse> {
  await wire.send(Buffer.concat([probe, bytesOf(request), probe]));
  const before = await wire.takeResponse('GET');
  const response = await wire.takeResponse(request.method);
  const after = response.isLast ? before : await wire.takeResponse('GET');
  assert(before.status === 200 && after.body === before.body, 'the requests around it get their own responses');
  return response;
}
