import { randomBytes } from 'node:crypto';
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { createParamDecorator } from '@nestjs/common';
import type { ExecutionContext } from '@nestjs/common';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { expiryHeader, logTimeHeader, logTimeText } from '../../shared/protocol/expiry.js';
import type { LogTime } from '../../shared/protocol/expiry.js';
import { parseWaitMs } from '../../shared/lib/duration.js';
import type { Credentials } from '../../services/auth/credentials.js';
import { Deadline, queueMsMax } from '../../services/context/request-context.js';
import type { RequestContext, Caller, Client } from '../../services/context/request-context.js';
import { parseExpiry } from '../../services/context/expiry.js';
import type { Expiry } from '../../services/context/expiry.js';
import type { Timeline } from '../../services/context/timeline.js';
import { queryParserOf } from './query-parameter.decorator.js';
import type { QueryParameters } from './query-parameters.js';

declare module 'fastify' {
  interface FastifyRequest {
    /** Looks up its token in the current state of this node. Set by `TokenGuard` and by the rate limit. */
    identify: () => Client | null;
    /** Set by `verifyJwts`. */
    jwt: Credentials['jwt'];
    /** Whether it has authenticated as a cluster member. */
    isMember: boolean;
    /** Its timeout unless it has a `timeout` parameter, in milliseconds. */
    readonly defaultTimeoutMs: number;
    /** How long its body has waited for parsing, in milliseconds. */
    queuedMs: number;
    /** Undefined unless the request is logged or traced. */
    timeline?: Timeline;
  }
}

/** The sender of an HTTP request. */
export class HttpCaller implements Caller {
  constructor(protected readonly request: FastifyRequest) {}

  get client(): Client | null {
    return this.request.identify();
  }

  get jwt(): Credentials['jwt'] {
    return this.request.jwt;
  }

  get address(): string {
    return this.request.ip;
  }

  /** Only the first segment of the path: the rest can be a key. */
  get operation(): string {
    const { method, url } = this.request;
    return `${method} /${url.split(/[/?]/, 2)[1] ?? ''}`;
  }
}

/** A request as controllers see it. Services get it as a {@link RequestContext}. */
export class ApiRequest extends HttpCaller implements RequestContext {
  private startedDeadline: Deadline | null = null;
  private parsedExpiry: Expiry | undefined = undefined;

  constructor(
    request: FastifyRequest,
    readonly query: QueryParameters,
    private readonly reply: Pick<FastifyReply, 'elapsedTime' | 'header'>,
  ) {
    super(request);
  }

  get method(): string {
    return this.request.method;
  }

  /** Path and query as they arrived. */
  get target(): string {
    return this.request.url;
  }

  /** The part of the path that `*` matches, percent-decoded once; empty if the route has none. */
  get rest(): string {
    return (this.request.params as { readonly '*'?: string })['*'] ?? '';
  }

  get headers(): IncomingHttpHeaders {
    return this.request.headers;
  }

  /** The body without a byte order mark. */
  get body(): Uint8Array {
    return textBodyOf(this.request);
  }

  /** Empty if the request has no body, or if it is a stream. */
  get exactBody(): Uint8Array {
    return exactBodyOf(this.request);
  }

  /**
   * `Content-Type` in lower case and without parameters; empty if there is none. {@link headers} lacks it, see
   * `hideContentType`.
   */
  get mediaType(): string {
    const { rawHeaders } = this.request.raw;
    const name = rawHeaders.findIndex((text, index) => index % 2 === 0 && text.toLowerCase() === 'content-type');
    const [type = ''] = name === -1 ? [] : (rawHeaders[name + 1] ?? '').split(';');
    return type.trim().toLowerCase();
  }

  get socket(): IncomingMessage['socket'] {
    return this.request.raw.socket;
  }

  get scheme(): 'http' | 'https' {
    return 'encrypted' in this.request.raw.socket ? 'https' : 'http';
  }

  /** Whether the client is another node. */
  get isMember(): boolean {
    return this.request.isMember;
  }

  /** Milliseconds since its headers arrived. */
  get elapsedMs(): number {
    return this.reply.elapsedTime;
  }

  /**
   * Starts at its first use, after the body has arrived, less the time for which the body was queued. A retry that
   * states its age waits no longer for a leader than in a queue.
   *
   * @throws Problem INVALID_PARAMETER for a wrong `timeout`.
   */
  get deadline(): Deadline {
    if (this.startedDeadline === null) {
      const limitMs = this.headers['idempotency-age'] === undefined ? Infinity : queueMsMax;
      const totalMs = Math.min(this.query.timeoutMs(this.request.defaultTimeoutMs), limitMs);
      this.startedDeadline = new Deadline(totalMs, { spentMs: this.request.queuedMs });
    }
    return this.startedDeadline;
  }

  /** @throws Problem INVALID_PARAMETER. */
  get expiry(): Expiry | undefined {
    const text = this.headers[expiryHeader];
    return text === undefined ? undefined : (this.parsedExpiry ??= parseExpiry(String(text)));
  }

  recordLogTime(time: LogTime): void {
    if (this.headers[expiryHeader] !== undefined) {
      this.reply.header(logTimeHeader, logTimeText(time));
    }
  }

  get timeline(): Timeline | undefined {
    return this.request.timeline;
  }

  isGone(): boolean {
    return this.request.raw.socket.destroyed;
  }
}

/**
 * Injects an {@link ApiRequest}. Its query may have only the parameters that the handler declares with
 * `QueryParameter`.
 *
 * @throws Problem INVALID_PARAMETER, INVALID_LEVEL.
 */
export const ParsedRequest = createParamDecorator((_data: unknown, context: ExecutionContext): ApiRequest => {
  // `switchToHttp` would create three closures for each request.
  const request = context.getArgByIndex<FastifyRequest>(0);
  return new ApiRequest(request, queryParserOf(context.getHandler()).parse(request.url), context.getArgByIndex(1));
});

/** Whether a request with this method can change data. */
export function isWrite(method: string): boolean {
  return !SAFE_METHODS.includes(method);
}

const SAFE_METHODS = ['GET', 'HEAD', 'OPTIONS'];

const noBody = new Uint8Array(0);

function exactBodyOf({ body }: FastifyRequest): Uint8Array {
  return body instanceof Uint8Array ? body : noBody;
}

/** The body without the byte order mark that editors on Windows put before UTF-8. */
export function textBodyOf(request: FastifyRequest): Uint8Array {
  const body = exactBodyOf(request);
  return body[0] === 0xef && body[1] === 0xbb && body[2] === 0xbf ? body.subarray(3) : body;
}

/**
 * The timeout for a wait outside the controller. The query may not have been validated, so an invalid `timeout` is
 * ignored.
 */
export function timeoutMsOf({ query, defaultTimeoutMs }: FastifyRequest): number {
  const { timeout } = query as { readonly timeout?: unknown };
  return (typeof timeout === 'string' ? parseWaitMs(timeout) : null) ?? defaultTimeoutMs;
}

const VISIBLE_ASCII = /^[\x21-\x7e]{1,128}$/;

/** Makes request ids unique across processes. */
const processPart = randomBytes(12).toString('base64url');
let lastNumber = 0;

/** The id of a request in its response and in logs: the client's `X-Request-Id` where it is usable, else a new one. */
export function requestId(request: Pick<IncomingMessage, 'headers'>): string {
  const given = request.headers['x-request-id'];
  return typeof given === 'string' && VISIBLE_ASCII.test(given) ? given : newRequestId();
}

/** Unique across all nodes. */
export function newRequestId(): string {
  lastNumber += 1;
  return `${processPart}-${lastNumber.toString(36)}`;
}
