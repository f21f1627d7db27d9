import type { IncomingMessage, ServerResponse } from 'node:http';
import { Readable } from 'node:stream';
import type { FastifyReply, FastifyRequest } from 'fastify';
import type { Problem } from '../../services/context/problem.js';
import { isBodyText, Postponed, ResumableResponse } from './http-response.js';
import type { HttpResponse, BodyText, BodyWriter, HeaderList } from './http-response.js';
import { endResponse } from './end-response.js';
import { eventSourceResponse } from './event-source-response.js';
import { SMALL_BODY_BYTES } from '../../shared/io/byte-budget.js';
import { Connection } from '../connections/connection.js';
import { noCapacityProblem, reserveCapacity, whenCapacity } from './backpressure.js';
import { problemResponse } from './problem-response.js';
import { prettyResponse } from './pretty-json.js';

/** How long the rest of a refused body is still read, in milliseconds. */
const LINGER_MS = 5000;

/**
 * Sends responses directly through Node. Fastify checks each header several times and runs hooks for each response,
 * which costs as much as the rest of a read.
 */
export class ResponseSender {
  /** Sees each response before it is sent. */
  onResponse: ((reply: FastifyReply, response: HttpResponse) => void) | null = null;
  /** A response closes its connection if this holds for its status. */
  closeWhile: (status: number) => boolean = () => false;
  private isShuttingDown = false;

  /** @param capacityTimeoutMsOf - How long a read waits for capacity in the response budget. */
  constructor(private readonly capacityTimeoutMsOf: (request: FastifyRequest) => number) {}

  /** Makes each response close its connection from now on, so that the server can close after the last one. */
  beginShutdown(): void {
    this.isShuttingDown = true;
  }

  /** Sends a response, unless the request has one already or its client has disconnected. */
  send(reply: FastifyReply, original: HttpResponse): void {
    const { raw, request } = reply;
    if (raw.headersSent || raw.destroyed) {
      discard(original);
      return;
    }
    this.onResponse?.(reply, original);
    const response = prettyResponse(request, eventSourceResponse(request, original));
    const { body } = response;
    const isLast = this.closesAfter(original.status);
    if (body instanceof Readable) {
      sendStream(reply, response, body);
    } else if (typeof body === 'function') {
      raw.writeHead(response.status, this.headersOf(reply, response, { body: undefined, isLast }));
      beginEndless(raw, body);
    } else if (body instanceof Postponed) {
      void this.repeatWithCapacity(reply, original, body.bytes);
    } else if (body !== null && mustWait(request, response.status, body)) {
      void this.repeatWithCapacity(reply, original, body.length);
    } else {
      this.sendWhole(reply, response, { body, isLast });
      countIfLarge(request, original, response);
    }
  }

  /** Sends the error response for a problem. */
  refuse(reply: FastifyReply, problem: Problem): void {
    this.send(reply, problemResponse(problem, reply.request.id));
  }

  /**
   * Completes a response that Fastify sends itself, which is a stream or a file of the explorer.
   *
   * @param proceed - Called when the response budget has capacity for it.
   */
  complete(reply: FastifyReply, payload: unknown, proceed: () => void): void {
    reply.header('x-request-id', reply.request.id);
    if (!reply.hasHeader('cache-control')) {
      reply.header('cache-control', 'no-store');
    }
    if (this.closesAfter(reply.statusCode)) {
      reply.header('connection', 'close');
    }
    const bytes = isBodyText(payload) ? payload.length : Number(reply.getHeader('content-length') ?? 0);
    whenCapacity(reply.raw, bytes, proceed);
  }

  /**
   * Runs a read again, guards included, once there is capacity. Keeping its body until then would take the memory that
   * is lacking.
   */
  private async repeatWithCapacity(reply: FastifyReply, original: HttpResponse, bytes: number): Promise<void> {
    // Otherwise the framework would send an empty response when the handler returns.
    const { request } = reply.hijack();
    if (original instanceof ResumableResponse) {
      request.headers['last-event-id'] = String(original.lastEventId);
    }
    const buffer = Connection.of(request.raw.socket)?.responseBuffer;
    if (buffer === undefined || !(await buffer.waitAtMost(bytes, this.capacityTimeoutMsOf(request)))) {
      this.refuse(reply, noCapacityProblem);
      return;
    }
    reply.raw.once('close', buffer.settle.bind(buffer));
    await request.routeOptions.handler.call(request.server, request, reply);
  }

  private sendWhole(
    reply: FastifyReply,
    response: HttpResponse,
    { body, isLast }: { readonly body: BodyText | null; readonly isLast: boolean },
  ): void {
    const { raw, request } = reply;
    const isArriving = isBodyArriving(request.raw);
    raw.writeHead(response.status, this.headersOf(reply, response, { body, isLast: isLast || isArriving }));
    // The framework must neither wait for the end of this response nor pass the rest of the body to a handler.
    reply.hijack();
    if (!isArriving) {
      endResponse(raw, body);
      return;
    }
    // For HEAD, Node ignores a write and keeps the headers back.
    if (body === null || request.method === 'HEAD') {
      raw.flushHeaders();
    } else {
      raw.write(body);
    }
    endBehindBody(request.raw, raw);
  }

  private closesAfter(status: number): boolean {
    return this.isShuttingDown || this.closeWhile(status);
  }

  /** @param sent - `body`: undefined if its length is not known; `isLast`: whether the connection closes after it. */
  private headersOf(
    reply: FastifyReply,
    { status, headers }: HttpResponse,
    { body, isLast }: { readonly body: BodyText | null | undefined; readonly isLast: boolean },
  ): string[] {
    const all = ['x-request-id', reply.request.id, ...headers];
    // Set by guards, interceptors and hooks.
    const others = reply.getHeaders();
    for (const name in others) {
      if (!hasHeader(all, name)) {
        all.push(name, String(others[name]));
      }
    }
    if (!hasHeader(all, 'cache-control')) {
      all.push('cache-control', 'no-store');
    }
    if (isBodyText(body)) {
      all.push('content-length', String(Buffer.byteLength(body)));
    } else if (body === null && status !== 304 && reply.request.method !== 'HEAD') {
      all.push('content-length', '0');
    }
    if (isLast && !hasHeader(all, 'connection')) {
      all.push('connection', 'close');
    }
    return all;
  }
}

function hasHeader(headers: HeaderList, name: string): boolean {
  for (let at = 0; at < headers.length; at += 2) {
    if (headers[at] === name) {
      return true;
    }
  }
  return false;
}

/** Only a successful read can be repeated: the response to a write is always sent. */
function mustWait(request: FastifyRequest, status: number, { length }: BodyText): boolean {
  return (
    length > SMALL_BODY_BYTES &&
    status === 200 &&
    request.method === 'GET' &&
    request.routeOptions.config.isForProbes !== true &&
    !reserveCapacity(request.raw.socket, length)
  );
}

/** Capacity may have been reserved for either form of the response. */
function countIfLarge(request: FastifyRequest, original: HttpResponse, sent: HttpResponse): void {
  if (isLarge(original) || isLarge(sent)) {
    Connection.of(request.raw.socket)?.responseBuffer?.settle();
  }
}

function isLarge({ body }: HttpResponse): boolean {
  return isBodyText(body) && body.length > SMALL_BODY_BYTES;
}

function beginEndless(response: ServerResponse, write: BodyWriter): void {
  if (response.req.method === 'HEAD') {
    // Nothing else would end it, and the next request on the connection would wait for that.
    response.end();
    return;
  }
  response.flushHeaders();
  write(response);
}

function sendStream(reply: FastifyReply, { status, headers }: HttpResponse, body: Readable): void {
  for (let at = 0; at < headers.length; at += 2) {
    reply.header(headers[at] ?? '', headers[at + 1]);
  }
  reply.code(status).send(body);
}

/** Whether a part of the body has yet to arrive. */
function isBodyArriving({ complete, readableEnded, headers }: IncomingMessage): boolean {
  return (
    !complete &&
    !readableEnded &&
    (headers['transfer-encoding'] !== undefined || Number(headers['content-length'] ?? 0) > 0)
  );
}

/**
 * Ends the response once the rest of the body was read and dropped. If more bytes arrived after a close, the connection
 * would be reset and the client might lose the response.
 */
function endBehindBody(request: IncomingMessage, response: ServerResponse): void {
  const timer = setTimeout(end, LINGER_MS);
  function end(): void {
    clearTimeout(timer);
    response.end();
  }
  request.once('end', end).once('close', end).resume();
}

/** A stream that nobody reads would keep what it holds. */
function discard({ body }: HttpResponse): void {
  if (body instanceof Readable) {
    body.destroy();
  }
}
