import { randomBytes } from 'node:crypto';
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { createParamDecorator } from '@nestjs/common';
import type { ExecutionContext } from '@nestjs/common';
import type { FastifyRequest } from 'fastify';
import { QueryParameters } from './query-parameters.js';

/** The token that a request has proven to have. It may have ended since: `Access` decides whether it is valid. */
export interface Client {
  readonly tokenId: string;
  readonly tokenName: string;
  /** Digest of its secret. */
  readonly digest: string;
  /** The token id that its commands carry. */
  readonly actorId: string;
}

declare module 'fastify' {
  interface FastifyRequest {
    /** Says whose token it has, by what this node knows now. Set by the guard that knows the tokens. */
    identify: () => Client | null;
    /** Whether it has shown the token of nodes. */
    isMember: boolean;
  }
}

/** A request as handlers see it. */
export interface ApiRequest {
  readonly method: string;
  /** Path and query as they arrived. */
  readonly target: string;
  /** The part of the path that `*` matches, percent-decoded once; empty if the route has none. */
  readonly rest: string;
  readonly query: QueryParameters;
  readonly headers: IncomingHttpHeaders;
  /** Empty if the request has none, or if it is a stream. */
  readonly body: Uint8Array;
  readonly scheme: 'http' | 'https';
  /** Null: it has no token that this node knows. A node that lags can know it a moment later. */
  readonly client: Client | null;
  /** Whether another node asks. */
  readonly isMember: boolean;
  /** The address that it came from. */
  readonly from: () => string;
  /** Whether the client has closed its connection. */
  readonly isGone: () => boolean;
}

/**
 * Injects an {@link ApiRequest}. Its query may have only the parameters that the handler documents.
 *
 * @throws Problem INVALID_PARAMETER, INVALID_LEVEL.
 */
export const ParsedRequest = createParamDecorator((_data: unknown, context: ExecutionContext): ApiRequest => {
  const documented = documentedParameters(context.getHandler());
  const request = context.switchToHttp().getRequest<FastifyRequest<{ Params: { readonly '*'?: string } }>>();
  return {
    method: request.method,
    target: request.url,
    rest: request.params['*'] ?? '',
    query: QueryParameters.parse(request.url, documented.names, documented.repeatable),
    headers: request.headers,
    body: request.body instanceof Uint8Array ? withoutByteOrderMark(request.body) : noBody,
    scheme: 'encrypted' in request.raw.socket ? 'https' : 'http',
    get client() {
      return request.identify();
    },
    isMember: request.isMember,
    from: () => request.ip,
    isGone: () => request.raw.socket.destroyed,
  };
});

const noBody = new Uint8Array(0);
const known = new WeakMap<object, DocumentedParameters>();

/** The parameters behind the path that a handler documents. */
function documentedParameters(handler: object): DocumentedParameters {
  let taken = known.get(handler);
  if (taken === undefined) {
    // The decorators of @nestjs/swagger store their parameters here.
    const parameters = (Reflect.getMetadata('swagger/apiParameters', handler) ?? []) as readonly Parameter[];
    const inQuery = parameters.filter((parameter) => parameter.in === 'query');
    const repeatable = inQuery.filter(({ schema }) => schema?.type === 'array');
    taken = { names: inQuery.map(({ name }) => name), repeatable: repeatable.map(({ name }) => name) };
    known.set(handler, taken);
  }
  return taken;
}

interface DocumentedParameters {
  readonly names: readonly string[];
  /** Those that may be given more than once. */
  readonly repeatable: readonly string[];
}

interface Parameter {
  readonly in?: string;
  readonly name: string;
  readonly schema?: { readonly type?: string };
}

/** Editors on Windows put a byte order mark before a text in UTF-8. */
function withoutByteOrderMark(body: Uint8Array): Uint8Array {
  return body[0] === 0xef && body[1] === 0xbb && body[2] === 0xbf ? body.subarray(3) : body;
}

const VISIBLE_ASCII = /^[\x21-\x7e]{1,128}$/;

/** No other process has it. */
const processPart = randomBytes(12).toString('base64url');
let lastNumber = 0;

/** The id under which a request is answered and logged: the client's `X-Request-Id` where it is usable, else a new one. */
export function requestId(request: Pick<IncomingMessage, 'headers'>): string {
  const given = request.headers['x-request-id'];
  return typeof given === 'string' && VISIBLE_ASCII.test(given) ? given : newRequestId();
}

/** One that no other request has, on any node. */
export function newRequestId(): string {
  lastNumber += 1;
  return `${processPart}-${lastNumber.toString(36)}`;
}
