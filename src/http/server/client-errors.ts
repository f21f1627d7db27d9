import { STATUS_CODES } from 'node:http';
import type { IncomingMessage } from 'node:http';
import { Problem } from '../../services/context/problem.js';
import { endCorked } from '../responses/end-response.js';
import { PROBLEM_CONTENT_TYPE, problemBody } from '../responses/problem-response.js';
import { problemKinds } from '../responses/problem.js';
import { pendingResponseOf, serverOf } from '../connections/node-internals.js';
import { newRequestId } from '../requests/api-request.js';
import { isHeldBack } from './pipelining.js';

type Socket = IncomingMessage['socket'];

/** An error of Node's HTTP parser; `rawPacket` is the buffer that was read last. */
type ParserError = NodeJS.ErrnoException & { readonly rawPacket?: unknown };

/** How long a client may keep sending after its request was refused, in milliseconds. */
const LINGER_MS = 1000;

/** A server emits this when it refuses bytes on the bare socket, with the socket, the problem and the request id. */
export const REFUSED = 'refusedOnSocket';

/**
 * Answers bytes that Node's parser refuses, on the bare socket, and closes the connection: the end of the request is unknown, so nothing
 * after it may be read as a request.
 */
export function handleClientError(error: ParserError, socket: Socket): void {
  if (error.code === 'ERR_HTTP_REQUEST_TIMEOUT' && isHeldBack(socket)) {
    // The rest of the headers may have arrived: this server does not read them yet.
    return;
  }
  if (socket.writableEnded) {
    // More of the same bytes: the answer was sent already.
    return;
  }
  if (error.code === 'ECONNRESET' || !socket.writable || mayNotRespond(socket)) {
    endCorked();
    socket.destroy();
    return;
  }
  refuseOnSocket(socket, problemOf(error));
}

/** Answers on a connection that Node's parser does not read, and closes it. */
export function refuseOnSocket(socket: Socket, problem: Problem): void {
  const id = newRequestId();
  serverOf(socket)?.emit(REFUSED, socket, problem, id);
  socket.end(rawResponse(problem, id));
  // If more bytes arrive after a close, the connection is reset and the client may lose the answer.
  setTimeout(() => socket.destroy(), LINGER_MS).unref();
}

function problemOf({ code, rawPacket }: ParserError): Problem {
  switch (code) {
    case 'ERR_HTTP_REQUEST_TIMEOUT':
      return new Problem('REQUEST_TIMEOUT', 'Send the whole request faster.');
    case 'HPE_HEADER_OVERFLOW':
      return new Problem('HEADERS_TOO_LARGE', 'The request line and headers must not exceed 16 KiB.');
    default:
      return new Problem('BAD_REQUEST', causeOf(rawPacket instanceof Uint8Array ? rawPacket : new Uint8Array(0)));
  }
}

/** The first record of a connection by TLS. */
const TLS_HANDSHAKE = 0x16;

/** The likely mistake, by the first bytes. */
function causeOf(packet: Uint8Array): string {
  if (packet[0] === TLS_HANDSHAKE) {
    return 'This port uses plain HTTP. Use http:// instead of https://.';
  }
  const text = Buffer.from(packet).toString('latin1');
  if (text.startsWith('PRI * HTTP/2')) {
    return 'This port supports HTTP/1.1, not HTTP/2.';
  }
  const [line = ''] = text.split(/\r?\n/, 1);
  const target = /^[A-Z]+ (.*) HTTP\/\d/.exec(line)?.[1];
  return target !== undefined && /[^\x21-\x7e]/.test(target)
    ? "Percent-encode spaces and non-ASCII characters in the URL: é is %C3%A9, a space %20. With curl: -G --data-urlencode 'prefix=café'."
    : 'The bytes on the connection are not an HTTP/1.1 request.';
}

function rawResponse(problem: Problem, id: string): string {
  const { status } = problemKinds[problem.code];
  const body = problemBody(problem, id);
  return [
    `HTTP/1.1 ${status} ${STATUS_CODES[status] ?? ''}`,
    `content-type: ${PROBLEM_CONTENT_TYPE}`,
    `content-length: ${Buffer.byteLength(body)}`,
    'cache-control: no-store',
    `x-request-id: ${id}`,
    'connection: close',
    '',
    body,
  ].join('\r\n');
}

/**
 * Whether the client would take the error for the answer to an earlier request on the connection. That may be a write that takes effect:
 * its outcome must look unknown and not refused.
 */
function mayNotRespond(socket: Socket): boolean {
  const response = pendingResponseOf(socket);
  return response !== null && (response.headersSent || response.req.complete);
}
