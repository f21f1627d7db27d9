import { Catch, HttpException, Logger } from '@nestjs/common';
import type { ArgumentsHost, ExceptionFilter } from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';
import type { FastifyReply, FastifyRequest } from 'fastify';
import type { ProblemCode } from '../../shared/protocol/problems.js';
import { AwaitingStorageError, ConsensusError } from '../../consensus/callers/consensus.errors.js';
import { InvariantViolation } from '../../shared/lib/assert.js';
import { oneLine } from '../../shared/lib/one-line.js';
import { Problem } from '../../services/context/problem.js';
import type { HttpResponse } from './http-response.js';
import { awaitingStorageDetail, consensusDetails, problemResponse, statusResponse } from './problem-response.js';

/** Characters of a message that may go to the log, since it can hold what a client sent. */
const LOGGED_TEXT_MAX = 128;

/** Characters of a stack trace that go to the log, after the message. */
const LOGGED_STACK_MAX = 600;

/**
 * Turns whatever a handler, a guard or the framework throws into a response. A broken invariant still stops the
 * process.
 */
@Catch()
export class ProblemFilter implements ExceptionFilter {
  private readonly logger = new Logger('Http');

  constructor(private readonly adapterHost: HttpAdapterHost) {}

  catch(exception: unknown, host: ArgumentsHost): void {
    const reply = host.switchToHttp().getResponse<FastifyReply>();
    const { request } = reply;
    if (reply.raw.headersSent || reply.raw.destroyed) {
      // The client has closed the connection, for instance in the middle of its body.
      return;
    }
    const response =
      exception instanceof HttpException ? frameworkResponse(exception, request) : responseTo(exception, request);
    if (response.status === 500) {
      this.report(exception, request);
    }
    this.adapterHost.httpAdapter.reply(reply, response);
    if (exception instanceof InvariantViolation) {
      setImmediate(() => {
        throw exception;
      });
    }
  }

  private report(exception: unknown, request: FastifyRequest): void {
    const { name, message, stack } = exception instanceof Error ? exception : new Error(String(exception));
    const frames = (stack ?? '').slice((stack ?? '').indexOf(message) + message.length);
    const what = `${name}: ${oneLine(message, LOGGED_TEXT_MAX)}${frames.slice(0, LOGGED_STACK_MAX)}`;
    // Logs the route's pattern, because the path contains text that the client chose.
    const route = request.routeOptions.url ?? '(no route)';
    this.logger.error(`${request.method} ${route} failed (${request.id}): ${what}`);
  }
}

/** The status and message of the exception, except for a path without a route, which gets a more helpful message. */
function frameworkResponse(exception: HttpException, request: FastifyRequest): HttpResponse {
  return request.is404 && exception.getStatus() === 404
    ? problemResponse(new Problem('NOT_FOUND', 'Unknown path. See /docs for all routes.'), request.id)
    : statusResponse(exception.getStatus(), exception.message, request.id);
}

function responseTo(exception: unknown, request: FastifyRequest): HttpResponse {
  const detail =
    "An internal error occurred; a write may or may not be applied. Search the node's log for the requestId.";
  return problemResponse(expectedProblem(exception) ?? new Problem('INTERNAL', detail), request.id);
}

/** What a client is told about an error; null if it is a bug. */
export function expectedProblem(exception: unknown): Problem | null {
  if (!(exception instanceof ConsensusError)) {
    return exception instanceof Problem ? exception : null;
  }
  const code = exception.code as ProblemCode;
  const details: Readonly<Partial<Record<ProblemCode, string>>> = consensusDetails;
  const detail = exception instanceof AwaitingStorageError ? awaitingStorageDetail : details[code];
  return detail === undefined ? null : new Problem(code, detail);
}
