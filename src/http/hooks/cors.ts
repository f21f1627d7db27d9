import type { FastifyReply, FastifyRequest } from 'fastify';
import { EVERY_SITE } from '../../platform/config/values/origins.js';
import { isWrite } from '../requests/api-request.js';
import { HttpResponse } from '../responses/http-response.js';
import type { HeaderList } from '../responses/http-response.js';
import type { ResponseSender } from '../responses/response-sender.js';
import { refuseCrossSiteWrite } from './csrf.js';
import type { RequestHook } from './request-hook.js';

const READS = ['GET', 'HEAD'];

/** A login only sets a cookie. A browser drops it for another origin, because no preflight allows credentials. */
const LOGIN = /^\/session(?:\?|$)/;

/** The response to a preflight. It allows the headers that a read can have beyond the CORS-safelisted ones. */
const preflightHeaders: HeaderList = [
  'access-control-allow-methods',
  READS.join(', '),
  'access-control-allow-headers',
  'Authorization, Cache-Control, If-Match, If-None-Match, Last-Event-ID, X-Request-Id',
  'access-control-max-age',
  '600',
];

/**
 * Lets pages of the configured origins read, with the CORS protocol (Fetch standard, section 3.3).
 *
 * A browser sends some writes without a preflight, so leaving out the CORS headers would not stop them. They are
 * refused here.
 */
export class Cors {
  private readonly allowsEveryOrigin: boolean;

  /** @param origins - As browsers send them, or `*` alone for all sites. */
  constructor(private readonly origins: readonly string[]) {
    this.allowsEveryOrigin = origins.includes(EVERY_SITE);
  }

  /** Sets the headers, and responds to preflights. */
  hook(sender: ResponseSender): RequestHook {
    return (request, reply, done) => {
      this.refuseWrite(request);
      this.allowReading(request, reply);
      if (this.isPreflightOfRead(request)) {
        sender.send(reply, new HttpResponse(200, preflightHeaders, null));
      } else {
        done();
      }
    };
  }

  /** Sets the headers that let the page see the response. */
  allowReading(request: FastifyRequest, reply: FastifyReply): void {
    if (!READS.includes(request.method) && !this.isPreflightOfRead(request)) {
      return;
    }
    const { origin } = request.headers;
    if (!this.allowsEveryOrigin) {
      // A cache must not serve the response for one origin to another.
      reply.header('vary', 'Origin');
    }
    if (this.isAllowed(origin)) {
      reply.header('access-control-allow-origin', this.allowsEveryOrigin ? '*' : origin);
      reply.header('access-control-expose-headers', '*');
    }
  }

  /** A preflight for any other method gets 405, as it does without CORS. */
  private isPreflightOfRead({ method, headers }: FastifyRequest): boolean {
    return (
      method === 'OPTIONS' &&
      READS.includes(headers['access-control-request-method'] ?? '') &&
      this.isAllowed(headers.origin)
    );
  }

  /**
   * `csrf.ts` trusts a write with `Authorization`, because that header needs a preflight. But a browser reuses the
   * preflight of a read for a POST to the same URL. So for the origins that may read, the check is repeated without
   * that header.
   */
  private refuseWrite({ method, url, headers }: FastifyRequest): void {
    if (isWrite(method) && headers.origin !== undefined && this.isAllowed(headers.origin) && !LOGIN.test(url)) {
      refuseCrossSiteWrite({ method, url, headers: { ...headers, authorization: undefined } });
    }
  }

  private isAllowed(origin: string | undefined): boolean {
    return this.allowsEveryOrigin || (origin !== undefined && this.origins.includes(origin));
  }
}
