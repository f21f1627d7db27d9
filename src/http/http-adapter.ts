import type { RequestListener } from 'node:http';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import type { FastifyError, FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import type { Settings } from '../platform/config/table/settings.js';
import { assert } from '../shared/lib/assert.js';
import { Problem } from '../services/context/problem.js';
import { NodeTls } from '../platform/tls/node-tls.js';
import { tooLargeProblem } from './hooks/body-limits.js';
import { Cors } from './hooks/cors.js';
import { requestId, timeoutMsOf } from './requests/api-request.js';
import { WrongMethods } from './requests/wrong-methods.js';
import { HttpResponse } from './responses/http-response.js';
import { ResponseSender } from './responses/response-sender.js';
import { RestServer } from './server/rest-server.js';

type ErrorHandler = Parameters<FastifyAdapter['setErrorHandler']>[0];

/**
 * Fastify on a {@link RestServer}, with routes that return an {@link HttpResponse}. `RequestPipeline` adds the hooks.
 */
export class HttpAdapter extends FastifyAdapter {
  readonly server: RestServer;
  readonly sender: ResponseSender;
  /** Null unless pages of other origins may read. */
  readonly cors: Cors | null;
  private readonly wrongMethods: WrongMethods;

  constructor(settings: Settings, tls = NodeTls.none) {
    const sender = new ResponseSender(timeoutMsOf);
    const cors = settings.corsOrigins.length === 0 ? null : new Cors(settings.corsOrigins);
    super({
      serverFactory: (router: RequestListener) => new RestServer(router, settings, tls.http),
      bodyLimit: settings.bodyBytesMax,
      return503OnClosing: false,
      genReqId: requestId,
      frameworkErrors: (_error: Error, request: FastifyRequest, reply: FastifyReply) => {
        // No hook runs for such a request.
        cors?.allowReading(request, reply);
        sender.refuse(reply, badPath(request));
      },
      // The server handles these itself.
      clientErrorHandler: () => undefined,
      // There is no middleware, and the hook for it would slow down every request.
      skipMiddie: true,
    });
    const instance = this.getInstance();
    assert(instance.server instanceof RestServer, 'Fastify uses the server factory');
    this.server = instance.server;
    this.sender = sender;
    this.cors = cors;
    instance.decorateRequest('identify', () => null);
    instance.decorateRequest('jwt', null);
    instance.decorateRequest('isMember', false);
    instance.decorateRequest('defaultTimeoutMs', settings.requestTimeoutMs);
    instance.decorateRequest('queuedMs', 0);
    this.wrongMethods = new WrongMethods(instance, sender);
  }

  override registerParserMiddleware(): void {
    // Nest's parsers for JSON and forms are not used: see hooks/content-types.ts.
  }

  override reply(response: FastifyReply, body: unknown, statusCode?: number): FastifyReply {
    if (body instanceof HttpResponse) {
      this.sender.send(response, body);
      return response;
    }
    return super.reply(response, body, statusCode);
  }

  /** Nest calls this last, when all routes are defined. */
  override setNotFoundHandler(...handler: Parameters<FastifyAdapter['setNotFoundHandler']>): FastifyInstance {
    this.wrongMethods.addRoutes();
    return super.setNotFoundHandler(...handler);
  }

  /** Turns errors of Fastify into problems before Nest's filters see them. */
  override setErrorHandler(handler: ErrorHandler): FastifyInstance {
    return super.setErrorHandler(function handleError(error, request, reply) {
      return handler.call(this, bodyProblem(error, request) ?? error, request, reply) as unknown;
    });
  }

  /** Makes each response close its connection from now on, so that the server can close after the last one. */
  override beforeClose(): void {
    this.sender.beginShutdown();
    super.beforeClose();
  }
}

/** The problem of a path that is not percent-encoded UTF-8. */
function badPath(request: FastifyRequest): Problem {
  const detail = 'Percent-encode the path as UTF-8; a percent sign itself is %25.';
  return new Problem(request.url.startsWith('/key/') ? 'INVALID_KEY' : 'BAD_REQUEST', detail);
}

/** The problem that Fastify found in a body; null for other errors. */
function bodyProblem(error: unknown, request: FastifyRequest): Problem | null {
  const { code, statusCode } = error as Partial<FastifyError>;
  switch (code) {
    case 'FST_ERR_CTP_BODY_TOO_LARGE':
      return tooLargeProblem(request);
    case 'FST_ERR_CTP_INVALID_CONTENT_LENGTH':
      return new Problem('BAD_REQUEST', 'The body length does not match Content-Length.');
    default:
      // An error of the stream that the body is read from.
      return error instanceof Error && !(error instanceof Problem) && statusCode === 400
        ? new Problem('BAD_REQUEST', 'The body is truncated. Send the complete body.')
        : null;
  }
}
