import { createServer } from 'node:http';
import type { IncomingMessage, Server, ServerOptions, ServerResponse } from 'node:http';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import type { FastifyError, FastifyInstance, FastifyReply, FastifyRequest, RouteOptions } from 'fastify';
import type { Settings } from '../config/table/settings.js';
import { Problem } from '../services/context/problem.js';
import { NodeTls } from '../tls/node-tls.js';
import { HttpResponse } from './responses/http-response.js';
import { ByteBudget } from './connections/byte-budget.js';
import { problemResponse } from './responses/problem-response.js';
import { ResponseSender } from './responses/response-sender.js';
import { handleClientError } from './server/client-errors.js';
import { expireIdleConnections } from './server/idle-connections.js';
import { inBatches } from './server/batching.js';
import { inTurn } from './server/pipelining.js';
import type { RequestHandler } from './server/pipelining.js';
import { tooLargeProblem } from './hooks/body-limits.js';
import { takeTls } from './server/secure-port.js';
import { UnreadResponses } from './server/unread-responses.js';
import { UnusedConnections } from './server/unused-connections.js';
import { requestId, timeoutMsOf } from './requests/api-request.js';
import { Cors } from './hooks/cors.js';
import { WrongMethods } from './requests/wrong-methods.js';

/** Bytes of request line and headers: a key of 1,024 bytes, percent-encoded, takes 3 KiB. */
const HEADER_BYTES_MAX = 16 * 1024;

/** How often connections are checked against the timeouts of requests, in milliseconds. */
const TIMEOUT_CHECK_MS_MAX = 1000;

/** White space that may surround a value in the body of a PUT, in bytes. */
const SPACE_AROUND_VALUE_BYTES_MAX = 1024;

/** Replaces the content type of a body that the route reads as a stream. */
const STREAM_TYPE = 'application/x-stream';

type Budgets = Readonly<Record<'request' | 'response', ByteBudget>>;

type ErrorHandler = Parameters<FastifyAdapter['setErrorHandler']>[0];

/**
 * Fastify as raftdb uses it: routes return an {@link HttpResponse}, and bodies arrive as bytes whatever their content type says.
 */
export class HttpAdapter extends FastifyAdapter {
  readonly sender: ResponseSender;
  /** Bytes in flight, by direction. */
  readonly budgets: Budgets;
  /** Null unless pages of other origins may read. */
  readonly sites: Cors | null;
  private readonly wrongMethods: WrongMethods;

  constructor(
    private readonly limits: Settings,
    tls: NodeTls,
  ) {
    const sender = new ResponseSender(timeoutMsOf);
    const budgets = {
      request: new ByteBudget(limits.httpRequestBytesMax),
      response: new ByteBudget(limits.httpResponseBytesMax),
    };
    const sites = limits.corsOrigins.length === 0 ? null : new Cors(limits.corsOrigins);
    const refuse = (reply: FastifyReply, problem: Problem): void => {
      sender.send(reply, problemResponse(problem, reply.request.id));
    };
    super({
      serverFactory: (proceed: RequestHandler) => limitedServer(proceed, { limits, tls, budgets }),
      bodyLimit: limits.bodyBytesMax,
      return503OnClosing: false,
      genReqId: requestId,
      frameworkErrors: (_error: Error, request: FastifyRequest, reply: FastifyReply) => {
        // No hook runs for such a request.
        sites?.allowReading(request, reply);
        refuse(reply, badPath(request));
      },
      clientErrorHandler: handleClientError,
      // There is no middleware, and the hook for it would slow down every request.
      skipMiddie: true,
    });
    this.sender = sender;
    this.budgets = budgets;
    this.sites = sites;
    const instance = this.getInstance();
    instance.decorateRequest('identify', () => null);
    instance.decorateRequest('jwt', null);
    instance.decorateRequest('isMember', false);
    instance.decorateRequest('defaultTimeoutMs', limits.requestTimeoutMs);
    instance.decorateRequest('queuedMs', 0);
    // Both headers are checked later, once the route is known.
    for (const event of ['checkContinue', 'checkExpectation']) {
      instance.server.on(event, (request: IncomingMessage, response: ServerResponse) => {
        instance.server.emit('request', request, response);
      });
    }
    instance.addHook('onRoute', (route) => {
      this.prepareBody(route);
    });
    this.wrongMethods = new WrongMethods(instance, refuse);
    this.prepareBodies();
  }

  /** Nest's parsers for JSON and forms are not used: every route reads the bytes itself. */
  override registerParserMiddleware(): void {
    // Nothing to add to `prepareBodies`.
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

  /** Makes each answer close its connection from now on, so that the server can close after the last one. */
  override beforeClose(): void {
    this.sender.drain();
    super.beforeClose();
  }

  private prepareBodies(): void {
    const instance = this.getInstance();
    instance.removeAllContentTypeParsers();
    instance.addContentTypeParser('*', { parseAs: 'buffer' }, (_request, body, done) => {
      done(null, body);
    });
    instance.addContentTypeParser(STREAM_TYPE, (_request, body, done) => {
      done(null, body);
    });
  }

  private prepareBody(route: RouteOptions): void {
    const { valueBytesMax, bodyBytesMax } = this.limits;
    switch (route.config?.body) {
      case 'stream':
        route.bodyLimit = Number.MAX_SAFE_INTEGER;
        break;
      case 'value':
        route.bodyLimit = Math.min(valueBytesMax + SPACE_AROUND_VALUE_BYTES_MAX, bodyBytesMax);
        route.config = { ...route.config, valueBytesMax: Math.min(valueBytesMax, bodyBytesMax) };
        break;
      case undefined:
    }
  }
}

/** The adapter that the application is created with; `HttpHooks` completes it. */
export function createHttpAdapter(settings: Settings, tls = NodeTls.none): HttpAdapter {
  return new HttpAdapter(settings, tls);
}

/**
 * Removes the content type, so that the body is read as bytes. Fastify would refuse a malformed or empty one.
 */
export function hideContentType({ headers }: IncomingMessage): void {
  if (headers['content-type'] !== undefined) {
    headers['content-type'] = undefined;
  }
}

/** Passes the body to the handler as a stream. */
export function takeAsStream(request: FastifyRequest, _reply: FastifyReply, done: () => void): void {
  request.raw.headers['content-type'] = STREAM_TYPE;
  done();
}

function limitedServer(
  proceed: RequestHandler,
  { limits, tls, budgets }: { readonly limits: Settings; readonly tls: NodeTls; readonly budgets: Budgets },
): Server {
  const unused = new UnusedConnections();
  const handle = inTurn(inBatches(proceed), budgets.request);
  const server = createServer(serverOptions(limits), (request, response) => {
    unused.delete(request.socket);
    handle(request, response);
  });
  // A request can start after its connection has closed. A closed socket knows its peer only if it was asked before.
  server.on('connection', (socket: IncomingMessage['socket']) => socket.remoteAddress);
  unused.closeWith(server);
  expireIdleConnections(server);
  new UnreadResponses(budgets.response, 2 * limits.httpRequestTimeoutMs).watch(server);
  if (tls.http !== null) {
    const takesPlain = limits.tlsMode === 'accept';
    takeTls(server, {
      certificates: tls.http,
      takesPlain,
      handshakeTimeoutMs: limits.httpHeaderTimeoutMs,
      unused,
    });
  }
  return server;
}

function serverOptions({ httpHeaderTimeoutMs, httpRequestTimeoutMs, httpKeepAliveMs }: Settings): ServerOptions {
  return {
    maxHeaderSize: HEADER_BYTES_MAX,
    headersTimeout: Math.min(httpHeaderTimeoutMs, httpRequestTimeoutMs),
    // The server's own timeout applies to every route: see `guardBodies` in hooks/body-limits.ts.
    requestTimeout: 0,
    keepAliveTimeout: httpKeepAliveMs,
    connectionsCheckingInterval: Math.min(TIMEOUT_CHECK_MS_MAX, Math.ceil(httpHeaderTimeoutMs / 2)),
    noDelay: true,
  };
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
