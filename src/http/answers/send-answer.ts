import type { IncomingMessage, ServerResponse } from 'node:http';
import { Readable } from 'node:stream';
import type { FastifyReply } from 'fastify';
import type { Answer, BodyText } from './answer.js';
import { eventSourceAnswer } from './event-source-answer.js';
import { readableAnswer } from './readable-answer.js';

/** How long the rest of a refused body is still read, in milliseconds. */
const LINGER_MS = 5000;

/**
 * Sends answers directly through Node: the framework checks each header several times and runs hooks for each answer, which costs as much
 * as the rest of a read.
 */
export class AnswerSender {
  private isDraining = false;
  private readonly closeConditions: ((status: number) => boolean)[] = [];

  /** Makes a response close its connection whenever `condition` holds for its status, so that clients move to other nodes. */
  closeWhile(condition: (status: number) => boolean): void {
    this.closeConditions.push(condition);
  }

  /** Makes each answer close its connection from now on, so that the server can close after the last one. */
  drain(): void {
    this.isDraining = true;
  }

  /** Sends an answer, unless the request has one already or its client has gone. */
  send(reply: FastifyReply, made: Answer): void {
    const { raw, request } = reply;
    if (raw.headersSent || raw.destroyed) {
      return;
    }
    const answer = readableAnswer(request, eventSourceAnswer(request, made));
    if (answer.body instanceof Readable) {
      sendStream(reply, answer, answer.body);
      return;
    }
    const isLast = this.closesAfter(made.status);
    if (typeof answer.body === 'function') {
      raw.writeHead(answer.status, this.headersOf(reply, answer, { body: undefined, isLast }));
      if (request.method === 'HEAD') {
        // Nothing else would end it, and the next request on the connection would wait for that.
        raw.end();
        return;
      }
      raw.flushHeaders();
      answer.body(raw);
      return;
    }
    const isArriving = isBodyArriving(request.raw);
    raw.writeHead(answer.status, this.headersOf(reply, answer, { body: answer.body, isLast: isLast || isArriving }));
    if (!isArriving) {
      raw.end(answer.body ?? undefined);
      return;
    }
    // The framework must not pass the rest of the body to a handler.
    reply.hijack();
    if (answer.body === null) {
      raw.flushHeaders();
    } else {
      raw.write(answer.body);
    }
    endBehindBody(request.raw, raw);
  }

  /** Completes the headers of an answer that the framework sends. */
  complete(reply: FastifyReply): void {
    reply.header('x-request-id', reply.request.id);
    if (!reply.hasHeader('cache-control')) {
      reply.header('cache-control', 'no-store');
    }
    if (this.closesAfter(reply.statusCode)) {
      reply.header('connection', 'close');
    }
  }

  private closesAfter(status: number): boolean {
    for (const condition of this.closeConditions) {
      if (condition(status)) {
        return true;
      }
    }
    return this.isDraining;
  }

  /** @param sent - `body`: undefined if its length is not known; `isLast`: whether the connection closes after it. */
  private headersOf(
    reply: FastifyReply,
    { status, headers }: Answer,
    { body, isLast }: { readonly body: BodyText | null | undefined; readonly isLast: boolean },
  ): string[] {
    const all = ['x-request-id', reply.request.id, ...headers];
    // Set by guards, interceptors and hooks.
    const others = reply.getHeaders();
    for (const name in others) {
      if (!all.includes(name)) {
        all.push(name, String(others[name]));
      }
    }
    if (!all.includes('cache-control')) {
      all.push('cache-control', 'no-store');
    }
    if (typeof body === 'string' || body instanceof Uint8Array) {
      all.push('content-length', String(Buffer.byteLength(body)));
    } else if (body === null && status !== 304 && reply.request.method !== 'HEAD') {
      all.push('content-length', '0');
    }
    if (isLast && !all.includes('connection')) {
      all.push('connection', 'close');
    }
    return all;
  }
}

function sendStream(reply: FastifyReply, { status, headers }: Answer, body: Readable): void {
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
 * Ends the answer once the rest of the body was read and dropped. If more bytes arrived after a close, the connection would be reset and the
 * client might lose the answer.
 */
function endBehindBody(request: IncomingMessage, response: ServerResponse): void {
  const timer = setTimeout(end, LINGER_MS);
  function end(): void {
    clearTimeout(timer);
    response.end();
  }
  request.once('end', end).once('close', end).resume();
}
