import { STATUS_CODES } from 'node:http';
import type { Socket } from 'node:net';
import { PROBLEM_CONTENT_TYPE, problemKinds } from '../../shared/protocol/problem-kinds.js';
import { Problem } from '../../services/context/problem.js';
import { pendingResponseOf } from '../connections/node-internals.js';
import { problemBody } from '../responses/problem-response.js';

/** An error of Node's HTTP parser; `rawPacket` is the buffer that was read last. */
export type ParserError = NodeJS.ErrnoException & { readonly rawPacket?: unknown };

/** What to tell a client whose bytes Node's parser has rejected. */
export function problemOf({ code, rawPacket }: ParserError): Problem {
  switch (code) {
    case 'ERR_HTTP_REQUEST_TIMEOUT':
      return new Problem('REQUEST_TIMEOUT', 'Send the whole request faster.');
    case 'HPE_HEADER_OVERFLOW':
      return new Problem('HEADERS_TOO_LARGE', 'The request line and headers must not exceed 16 KiB.');
    default:
      return new Problem('BAD_REQUEST', causeOf(rawPacket instanceof Uint8Array ? rawPacket : new Uint8Array(0)));
  }
}

/** The first byte of a TLS connection. */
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

/** The complete text of an error response, for a socket that has no `ServerResponse`. */
export function rawResponse(problem: Problem, id: string): string {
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
 * False if the client would take the error for the response to an earlier request on the connection. That may be a
 * write that takes effect, whose outcome must look unknown and not refused.
 */
export function mayRespond(socket: Socket): boolean {
  const response = pendingResponseOf(socket);
  return response === null || !(response.headersSent || response.req.complete);
}
