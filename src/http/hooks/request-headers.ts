import type { FastifyReply, FastifyRequest } from 'fastify';
import { Problem } from '../../services/context/problem.js';
import { isCrossOrigin } from './csrf.js';
import type { RequestHead } from './csrf.js';

const SAFE_METHODS = ['GET', 'HEAD', 'OPTIONS'];
const CHARSET = /;\s*charset\s*=\s*"?([^";\s]*)/gi;
const UTF_8 = /^utf-?8$/i;
const RAW = /[?&]raw(?:=(?:true)?)?(?:[&#]|$)/i;

/** Runs before the body of a request is read. It calls `done`, throws a `Problem`, or sends a response itself. */
export type RequestHook = (request: FastifyRequest, reply: FastifyReply, done: () => void) => void;

/**
 * Checks the headers of every request before its body is read.
 *
 * @throws Problem CROSS_SITE, UNSUPPORTED_MEDIA_TYPE, EXPECTATION_FAILED.
 */
export function guardRequest(request: RequestHead): void {
  refuseCrossSiteWrite(request);
  requirePlainUtf8(request);
  requireKnownExpectation(request);
}

/**
 * Refuses a write that a page of another origin makes through the user's browser: it can reach the node, but the user did not ask for it.
 *
 * @throws Problem CROSS_SITE.
 */
export function refuseCrossSiteWrite(request: RequestHead): void {
  if (isWrite(request.method) && isCrossOrigin(request)) {
    throw new Problem(
      'CROSS_SITE',
      'This write came from a page of another origin. If the page and the node are behind one proxy, have the proxy send X-Forwarded-Host with the port.',
    );
  }
}

export function isWrite(method: string): boolean {
  return !SAFE_METHODS.includes(method);
}

/** Refuses compressed bodies, and charsets other than UTF-8 unless the body is stored as it is. */
function requirePlainUtf8({ url, headers }: RequestHead): void {
  const encoding = headers['content-encoding']?.trim().toLowerCase() ?? 'identity';
  if (encoding !== 'identity' && encoding !== '') {
    throw new Problem('UNSUPPORTED_MEDIA_TYPE', 'Send the body as it is, without a Content-Encoding.');
  }
  const type = headers['content-type'];
  if (type?.includes('=') !== true || RAW.test(url)) {
    return;
  }
  for (const [, charset = ''] of type.matchAll(CHARSET)) {
    if (!UTF_8.test(charset)) {
      throw new Problem('UNSUPPORTED_MEDIA_TYPE', 'Send the body in UTF-8.');
    }
  }
}

function requireKnownExpectation({ headers: { expect } }: RequestHead): void {
  if (expect !== undefined && !isContinueExpected(expect)) {
    throw new Problem('EXPECTATION_FAILED', 'Only Expect: 100-continue is supported.');
  }
}

/** Whether the client waits for `100 Continue` before it sends its body. */
export function isContinueExpected(expect: string | undefined): boolean {
  return expect?.toLowerCase() === '100-continue';
}
